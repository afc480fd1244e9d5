export function staticChecks(
  folder: string,
  print?: (text: string) => void,
): Promise<{ passed: number; failed: number }>;
