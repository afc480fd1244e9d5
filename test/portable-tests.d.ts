export const mochaProgram: string;
export function unitTestFiles(): { files: string[]; leftOut: string[] };
