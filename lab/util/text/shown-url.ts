import { isHarmlessParameter } from './harmless-words.ts';
import { hidden } from './shown-command.ts';

/** Splits a URL, or its path, where its parameters begin. Some applications put a session there after a semicolon. */
export function splitAtParameters(url: string): [start: string, parameters: string] {
  const [, start = '', parameters = ''] = /^([^?;&]*)(.*)$/s.exec(url) ?? [];
  return [start, parameters];
}

/** Returns a URL without a password, or its path, with only the parameters that are known to be harmless. */
export function shownUrl(url: string): string {
  const [start, parameters] = splitAtParameters(url);
  const isDatabase = /^(?:postgres(?:ql)?|mysql|mariadb):/.test(start);
  const shownParameter = (parameter: string): string => {
    // What looks like a name may be a token, or its base64 up to the padding.
    const [, name = '', value] = /^([a-z][a-z_.-]{0,31})(?:=([^=].*))?$/is.exec(parameter) ?? [];
    if (isHarmlessParameter(name, value, isDatabase)) return parameter;
    return value === undefined ? hidden : `${name}=${hidden}`;
  };
  return start + parameters.replaceAll(/(?<=^.|&)[^&]+/gs, shownParameter);
}

/** Hides the parameters of each request in a line of a log. A web server logs those of lab, and of everybody else. */
export const withShownUrls = (line: string): string =>
  line.replaceAll(/(?<=\/[^\s"'?;]{0,500})(?:\?|;(?=\w+=))[^\s"']+/g, shownUrl);
