// Tells documents for people from files for programs. What a document quotes is not the configuration.
import { prompt } from '../shell/transcript.ts';

const documentName =
  /(?:^|\/)readme[^/]*$|\.(?:md|mdx|markdown|rst|a(?:scii)?doc|org|\w*wiki|textile|tex|html?|rtf|eml|ipynb|diff|patch)$/i;
const notesName = /(?:^|[/._-])(?:notes?|how-?to|guide|todo|runbook|changelog)(?![a-z])[^/.]*(?:\.te?xt)?$/i;

/** Matches the names of files for programs. A sentence in one of them is a mistake, which the audit reports. */
const programsName =
  /\.(?:conf|cfg|cf|cnf|ini|res|crm|pcs|xml|ya?ml|json|toml|j2|erb|tm?pl|template|(?:ba)?sh|py|pl|rb|lua|service|timer|env|hcl|ora|prf|vcl|vol|properties|cron)$|(?:^|\/)(?:cron[^/]*|default|sysconfig)\/|crontab$/i;

/** Matches the output of tools that print headings: XML, `pcs config` and `gluster volume info`. */
const toolOutput = /^\s*(?:<|Cluster Name:|Resources?:|Group:|Clone:|Master:|Volume Name:)/;

const markup = /^(?:```|~~~|\{(?:code|noformat)\b|<(?:pre|code)\b|[=-]{4,}$|=+ .* =+$)/;
const listMarker = /^(?:[-*•]|\d+[.)])\s+/;
const beginsLikeSentence = /^\p{Lu}[\p{L}']*,? [\p{L}']+,? [\p{L}']+(?:[ ,.:]|$)/u;
const endsLikeSentence = /^[^#]*(?:\p{L}[^#]* [^#]*[\p{L}\d)][.?]|[\p{L}\d)]:|[。：])$/u;
/** Matches plain words, one of which is an article or a pronoun of English. */
const plainWords = /^(?!pcs |crm |sudo )(?=.* (?:the|an|it|you|we|this) )[\p{L}', ]+$/u;
/** Matches comments, messages of scripts and tools, and statements that no sentence resembles. */
const noSentence = /^(?:[#!;]|\/\/|echo |printf |ERROR|WARNING|INFO|Last login)|[={}]|::/;

/** No statement of a cluster's files begins or ends like a sentence, whatever the language. */
function isProse(line: string): boolean {
  const text = line.trim().replace(listMarker, '').slice(0, 300);
  if (markup.test(text)) return true;
  return (
    !noSentence.test(text) &&
    [beginsLikeSentence, endsLikeSentence, plainWords].some((each) => each.test(text))
  );
}

/** Returns true for instructions and other notes, by their name or because they have prose outside comments. */
export function isNotes(file: string, text: string): boolean {
  if (documentName.test(file)) return true;
  if (programsName.test(file) || text.startsWith('#!') || text.includes('\0')) return false;
  if (notesName.test(file)) return true;
  // In a terminal session, programs print sentences too, so only the text before the first prompt counts.
  const [beforeSession = ''] = text.split(new RegExp(prompt, 'm'), 1);
  return !toolOutput.test(text) && beforeSession.split('\n').some(isProse);
}
