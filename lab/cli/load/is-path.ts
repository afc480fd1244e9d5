import { isVagrantfile } from '../../stack/vagrant-project.ts';

/** Returns true if an argument looks like a path rather than the name of a built-in stack or scenario. */
export function isPath(text: string): boolean {
  return (
    isVagrantfile(text) ||
    /[/\\]/.test(text) ||
    /^\.\.?$|\.(?:[cm]?[jt]s|tar(?:\.\w+)?|t[gbx]z2?|ya?ml)$/i.test(text)
  );
}
