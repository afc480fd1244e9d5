export function staticChecks(
  folder: string,
  options: { cached: boolean; print?: (text: string) => void },
): Promise<{ passed: number; failed: number }>;
