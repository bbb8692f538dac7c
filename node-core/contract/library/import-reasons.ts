import type { SpeakerChoice } from '../../text/speaker-labels.ts'

/**
 * Import problems by code, with their English text. The UI translates them by code. `{name}` is a text placeholder and
 * `{name, number}` a numeric one.
 */
export const importReasons = {
  // an entry
  'no-object': 'it is not an object',
  'no-id': 'it has no id (no “{field}”)',
  'no-messages': 'it has no messages (no “{field}”)',
  'no-id-no-messages': 'it has neither an id nor messages',
  'no-session': 'it is not a session',
  'no-chat-message': 'it is not a chat message',
  'few-fields': 'it has too few fields ({fields, number})',
  'not-of-export': 'it does not match the export format at {place}',
  'cycle': 'its messages form a cycle (at {message})',
  'entry-large': 'it has {size, number} bytes; the limit is {limit, number}',
  'entry-deep': 'it is nested deeper than {levels, number} levels',
  'entry-missing': 'an entry is missing before a “,”',
  'not-json': 'it is not valid JSON',
  'not-json-at': 'it is not valid JSON, at character {character, number}',
  'not-utf8': 'it is not valid UTF-8, at byte {byte, number} of the file',
  // a conversation that was read and cannot be kept
  'models': 'it lists too many models ({models, number})',
  'kept-deep': 'its data nests deeper than {levels, number} levels',
  'not-keepable': 'it contains data that cannot be stored',
  'message-deep': 'in message {message, number}, data nests deeper than {levels, number} levels',
  'message-not-keepable': 'message {message, number} contains data that cannot be stored',
  'long-name': 'a name or title in it is too long to store',
  'parts': 'it needs too many parts ({parts, number})',
  'memory': 'one conversation exceeds the memory limit for imports',
  // a capture
  'capture-changed': 'it holds no conversation in a known shape',
  'capture-incomplete': 'messages may be missing',
  'capture-deleted': 'skipped: you deleted this conversation',
  // a file
  'empty': 'it is empty',
  'blank': 'it contains only whitespace',
  'no-conversation': 'no conversation was found in it',
  'no-files': 'it contains no files',
  'not-text': 'it is not text, at byte {byte, number}',
  'utf16': 'it is UTF-16 and not UTF-8, at byte 0',
  'breaks-off': 'it is truncated at byte {byte, number}',
  'breaks-off-in-text': 'it is truncated inside a string, at byte {byte, number}',
  'breaks-off-in-quotes': 'it ends inside quotes, in row {row, number}',
  'breaks-off-in-entry': 'it is truncated inside an entry, at character {character, number}',
  'brackets': 'mismatched bracket at byte {byte, number}',
  'after-end': 'unexpected data after the end of the document, at byte {byte, number}',
  'name-missing': 'a name is missing, at byte {byte, number}',
  'value-missing': 'a value is missing, at byte {byte, number}',
  'mark-missing': 'a “{mark}” is missing, at byte {byte, number}',
  'no-list': 'expected a JSON array or object at byte {byte, number}',
  'row-large': 'row {row, number} has more than {limit, number} characters',
  'page-entry-large': 'an entry before character {character, number} has more than {limit, number} characters',
  'no-manifest': 'it has no valid export manifest',
  'newer-version': 'it is from a newer version of VIVIM ({version, number})',
  'share-altered': 'it was changed or cut short after it was saved: ask for the original file',
  'share-encrypted':
    'it has a passphrase: open it in a browser, choose “Save an unencrypted copy” at the end of the page, and import that',
  'no-format': 'it matches no supported format: {formats}',
  'claude-manifest': 'it only lists the parts of a Claude export: download the ZIP files that it links to, and import those',
  'database-damaged': 'the database is corrupt or incomplete',
  'database-locked': 'the database is locked: close the program that uses it and try again',
  'database-large': 'an uploaded or archived database can have {limit, number} bytes: import or watch its folder instead',
  // an archive or a folder
  'no-zip': 'it is not a complete ZIP archive',
  'no-zip-head': 'it has no ZIP header',
  'packed-with': 'it is compressed with {program}: extract it and import the folder',
  'packed-by-method': 'it uses compression method {method, number}: extract the archive and import the folder',
  'encrypted': 'it is encrypted',
  'more-entries': 'it has more entries than it declares',
  'two-sizes': 'it has conflicting sizes, {packed, number} and {unpacked, number}',
  'overlaps': 'it overlaps the next entry',
  'no-header': 'its header is missing',
  'bytes-broken': 'its compressed data is corrupt after byte {byte, number}',
  'ends-early': 'it ends at byte {byte, number} of {size, number}',
  'checksum': 'its checksum does not match',
  'twice': 'it appears twice',
  'ratio': 'it has {packed, number} bytes that unpack to {unpacked, number}',
  'unpacks-to-more': 'it unpacks to more than the {size, number} bytes that it declares',
  'many-entries': 'it contains more than {limit, number} entries',
  'unpacks-beyond': 'it unpacks to more than {limit, number} bytes',
  'nested': 'it is nested too deep',
  'name-nul': 'the name contains a NUL character',
  'name-backslash': 'the name contains a backslash',
  'name-absolute': 'the path is absolute',
  'name-drive': 'the path begins with a drive letter',
  'name-upwards': 'the path points to a parent folder',
  'name-empty': 'the name is empty',
  'names-no-file': 'the path has no file name',
  'link': 'it is a link',
  'special': 'it is neither a file nor a folder',
  'outside': 'it points outside the folder',
  // repairs, assumptions and skipped items
  'orphan': 'message {message} replies to a missing message, so it starts a new thread',
  'not-utf8-throughout': 'invalid UTF-8, first at byte {byte, number}: affected entries were skipped',
  'no-tar': 'it is not a complete tar archive',
  'file-unknown': 'it may hold conversations, but was not recognized; if it is an archive, import it separately',
  'file-unused': 'skipped: it is not a recognized conversation or attachment',
  'files-unused': 'more files skipped for the same reason: {files, number}',
  'memory-uploaded': 'skipped: a token cannot bring an assistant’s memory; import it in the app or with “vivim import”',
  'link-skipped': 'skipped: it is a link',
  'database-copy': 'the database came without its “-wal” file, so the newest messages may be missing: import its folder',
  'last-line': 'the last line is incomplete and was skipped',
  'windows-1252': 'it is not UTF-8 and was read as Windows-1252',
  'day-first': 'dates such as {date} are ambiguous and were read with the day first; save them as YYYY-MM-DD to be sure',
  'month-first': 'dates such as {date} are ambiguous and were read with the month first; save them as YYYY-MM-DD to be sure',
  'date-unknown': 'dates such as {date} could not be read, so those messages have no date',
  'undated': 'records imported without a readable date: {records, number}',
  'zone-unknown': 'the time zone {zone} is unknown and was read as UTC',
  'activities-unknown': 'skipped records of an unknown activity without a response: {records, number}',
  'records-unknown': 'written by a newer {program}; records that were not understood, and are kept: {records, number}',
  'table-unknown': 'written by a newer version: the table “{table}” was not understood (rows: {rows, number})',
  'chat-empty': 'this chat is listed, but no message of it was found; a newer version may have written it',
  'parts-missing':
    'files of conversations that the export lists are missing: {files, number}, such as “{first}”; import all parts of the export',
  'history-missing': 'earlier turns are missing: import it together with the session that it continues or was forked from',
  'markup-unknown': 'answers with markup that was not understood, which may show as raw text or be missing: {count, number}',
  'answer-off-branch': 'prompts whose answer is on another branch, and is not shown or shared with them: {count, number}',
  'fence-unclosed': 'code blocks that are still open at a speaker’s label, so turns may be split wrongly: {count, number}',
  'layout-guessed':
    'messages from a page of unknown layout, which may hold its labels or times, so check them before sharing: {count, number}',
  'author-guessed':
    'prompts with text that looks like a program’s and is not shared, although the file does not say who wrote it: {count, number}',
  'copy-skipped': 'skipped: it is Codex’s copy of a Claude Code session that is already in the library',
  'reasoning-unclear': 'messages that may be mixed with reasoning or tool output, so check them before sharing: {count, number}',
  'labels-unknown': 'saved as one message; to split it at “{first}” and “{second}”, paste it again and say which of them is you',
  'kept-whole': 'kept whole, as one message',
  'speakers-unclear':
    'not imported yet: “{first}” and “{second}” take turns in it, so import it on its own and say which of them is you',
  'speakers-none': 'no speakers were found in it, but it can be kept as one document',
  'answer-empty': 'empty answers: {count, number}; the first is message {message, number}, after “{example}”',
  'text-lost': 'text that is in no message: {characters, number} characters, first at line {line, number}: “{example}”',
  'fields-lost':
    'text that is kept but not shown: {characters, number} characters, first in message {message, number}: “{example}”',
  'compacted': 'earlier turns are missing, because the conversation was compacted before the export; its session file has them',
  'stopped': 'the import was stopped: these counts cover the items saved so far',
} as const satisfies Record<string, string>

export type ImportReasonCode = keyof typeof importReasons

type Numbers<T> = T extends `${string}{${infer Name}, number}${infer Rest}` ? Last<Name> | Numbers<Rest> : never
/** The text after the last opening brace, since `Name` may include earlier words. */
type Last<T> = T extends `${string}{${infer Rest}` ? Last<Rest> : T
type Names<T> = T extends `${string}{${infer Name}}${infer Rest}` ? Head<Name> | Names<Rest> : never
type Head<T> = T extends `${infer Name}, number` ? Name : T
type ParamsOf<T> = { readonly [Name in Names<T>]: Name extends Numbers<T> ? number : string }

/** A fault's code and its message's parameters. `params` come from an export: data, never markup. */
export interface ImportReason {
  readonly code: ImportReasonCode
  readonly params: Readonly<Record<string, string | number>>
}
/** A fault and its location: `ref` is a place in an export (`takeout.zip!/conversations.json #17`), or empty. */
export interface ImportFault {
  readonly ref: string
  readonly reason: ImportReason
  /** Present if the import can go on once the person says who speaks. */
  readonly choices?: SpeakerChoice[]
}

/** Characters of a word out of an export: a report is no place for more. */
const longest = 200

/** A reason with all that its sentence names. */
export function importReason<Code extends ImportReasonCode>(
  code: Code,
  ...[params]: Names<(typeof importReasons)[Code]> extends never ? [] : [ParamsOf<(typeof importReasons)[Code]>]
): ImportReason {
  const bounded: Record<string, string | number> = {}
  for (const [name, value] of Object.entries<string | number>(params ?? {}))
    bounded[name] = typeof value === 'string' && value.length > longest ? `${value.slice(0, longest)}…` : value
  return { code, params: bounded }
}

/** The reason in English: a clause without a full stop. */
export const wordsOf = ({ code, params }: ImportReason): string =>
  importReasons[code].replace(named, (_, name: string) => String(params[name] ?? ''))

/** A name in a sentence, and whether it is a number. */
const named = /\{(\w+)(, number)?\}/g
const isCode = (code: string | undefined): code is ImportReasonCode => code !== undefined && Object.hasOwn(importReasons, code)

/** The reason that a report gives by code; undefined where it is of another version of the product and has words only. */
export function knownReason(reason: {
  code?: string | undefined
  params?: ImportReason['params'] | undefined
}): ImportReason | undefined {
  const { code, params = {} } = reason
  if (!isCode(code)) return undefined
  for (const [, name = '', number] of importReasons[code].matchAll(named))
    if (typeof params[name] !== (number ? 'number' : 'string')) return undefined
  return { code, params }
}
