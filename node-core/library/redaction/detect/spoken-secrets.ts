/** Finds door codes and simple passwords by the English sentence that states them. */
import { anyOf, matchSpans, type Span } from './spans.ts'
import { isPlaceholder } from './values.ts'

const lock = anyOf(
  'gate door garage alarm entry entrance building keypad lock.?box key.?(?:safe|box) safe (?:pad)?lock locker buzzer',
)
const code = '(?:(?:access |pass)?code|pin|combination|combo)'
const owner = String.raw`(?: (?:for|to|on|of|at)(?: [\w'’-]{1,20}){1,4}?)?`
const is = "(?: is| was|['’]s| will be)(?: now| still| just)?"
const doorCode = new RegExp(
  String.raw`\b(?:${lock} ?${code}${owner}|${code} (?:for|to|on|of|at) (?:\w{1,12} ){0,3}${lock}|türcode|torcode|digicode|código del? (?:portal|la puerta))(?:${is}| ist| est?| to)?[ :="“'-]{1,4}([#*]?[A-Z]?\d(?:[ -]?\d|[A-D]){2,9}[A-Z]?[#*]?)(?!\w)`,
  'dgi',
)
/** These hold nothing but a code, so the word “code” is often left out. */
const codeOfLock = new RegExp(
  String.raw`\b${anyOf('lock.?box key.?(?:safe|box|pad) padlock safe(?<=(?:the|my|our).safe) schlüssel(?:safe|tresor|box)')}${owner}(?:${is}| ist|:) ([#*]?\d{4,8}[#*]?)(?=[.,;!)]?(?:$|[\r\n\0])|[.,;!)] | (?:and|but|if|so|btw|then|und)\b)`,
  'dgi',
)
const password = '(?:password|passcode|passphrase)'
const value = String.raw`["“']?([\p{L}\d][\p{L}\d!@#$%^&*_+-]{3,40})["”']?`
const clauseEnd = String.raw`(?=[.,;)]? ?(?:$|[\r\n\0])|[.,;] | (?:and|but|if|so|btw|last|yesterday|today)\b)`
const statedPassword = new RegExp(
  [
    String.raw`(?:\b(?:my|our|his|her|their|the) (?:[\w'’-]{1,15} ){0,2}|(?<=^|[\n\0]|[.,!] )(?:wi-?fi )?)${password}${owner}${is} ${value}${clauseEnd}`,
    String.raw`\b(?:changed|reset|set) (?:\w{1,15} ){1,2}${password} to ${value}${clauseEnd}`,
    String.raw`\bus(?:e[sd]?|ing) ${value} as (?:my|our|his|her|the) (?:\w{1,15} )?${password}`,
  ].join('|'),
  'dgiu',
)
/** What people say about a password, as in “my password is wrong”. */
const description = new RegExp(
  `^(?:[a-z-]+(?:ed|ing|[ai]ble|ive|less|ous)|${anyOf(`
    (?:in)?(?:correct|valid|secure|complete) (?:un)?(?:known|safe|set|necessary) wrong right weak(?:er)? strong(?:er)? short(?:er)? long(?:er)? empty blank null none
    fine okay good easy hard simple complex unique random secret private public optional mandatory different same identical lost gone stolen forgotten hidden
    shown sent reset here there below above this that what them default temporary plaintext important enough stale expire match present absent`)})!*$`,
  'i',
)

export const isDescription = (word: string): boolean => description.test(word)

export const findSpokenSecrets = (text: string): Span[] => [
  ...matchSpans(text, doorCode, 'secret'),
  ...matchSpans(text, codeOfLock, 'secret'),
  ...(/pass(?:word|code|phrase)/i.test(text)
    ? matchSpans(text, statedPassword, 'secret', (found) => !isDescription(found) && !isPlaceholder(found))
    : []),
]
