const markup = Symbol('markup');

/** Markup that is safe to put into a page as it is. Only `h`, `raw` and `inlineJson` make it. */
export interface Html {
  readonly [markup]: string;
}

/** A value in a template. Text is escaped; null, undefined and false are left out. */
export type Fragment = Html | string | number | null | undefined | false | readonly Fragment[];

/**
 * A template tag for markup. Every value is escaped unless it is markup itself. Attribute values must be
 * quoted in the template.
 */
export function h(strings: TemplateStringsArray, ...values: readonly Fragment[]): Html {
  // Unlike `join`, `+` does not copy the text, which would happen again at each level of nested markup.
  return raw(strings.reduce((text, string, i) => text + render(values[i - 1]) + string));
}

/** Marks text as markup. Never use it for text from a record. */
export function raw(text: string): Html {
  return { [markup]: text };
}

export function htmlText(html: Html): string {
  return html[markup];
}

/**
 * Returns JSON that is safe inside `<script type="application/json">`: `<`, `>`, `&` and JavaScript's line
 * separators are escaped.
 */
export function inlineJson(value: unknown): Html {
  return raw(JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, jsonEscape));
}

export function jsonEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function render(value: Fragment): string {
  if (value === null || value === undefined || value === false) return '';
  if (typeof value === 'string') return escape(value);
  if (typeof value === 'number') return String(value);
  if (markup in value) return value[markup];
  return value.reduce<string>((text, each) => text + render(each), '');
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
  '`': '&#96;',
};

const unsafe = /[[&<>"'`\p{Cc}\p{Bidi_Control}]--[\n\t]]/gv;

/** Escapes text for content and quoted attributes. Control characters and bidirectional controls become `�`. */
function escape(text: string): string {
  return text.replace(unsafe, (character) => entities[character] ?? '\ufffd');
}

/** Returns the text that was escaped. */
export function unescaped(text: string): string {
  return text.replace(
    /&[#\w]+;/g,
    (entity) => Object.keys(entities).find((each) => entities[each] === entity) ?? entity,
  );
}
