export function staticChecks(): Promise<{ passed: number; failed: number }>;
export function staticCheck(
  title: 'types' | 'types of the page script' | 'lint' | 'format',
  print: (text: string) => void,
  files?: string[],
): Promise<boolean>;
