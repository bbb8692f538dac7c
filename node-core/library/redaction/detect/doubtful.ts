/** Finds what is only perhaps a secret. These finds are marked, and are hidden only if the user or the audience asks for it. */
import { isOtherWord } from './labelled.ts'
import { anyOf, before, matchSpans, type Span } from './spans.ts'
import { isHex, isLocation, isPasswordLike, isPlaceholder, isRandom, isUuid } from './values.ts'

const bareArgument = /(?<=\S ["']?)[A-Za-z\d][\w+=-]{15,199}(?=["'`]?(?:[\s\0;]|$))/g
/** A program and a few arguments, from the start of a line, a prompt, a code span or a tool's `command`. */
const command =
  /(?:^|[\n\0`]|[$&|] |"command": ?") *(?:sudo |npx )?((?:\.{0,2}\/)?[a-z][\w./-]{1,40})((?: [^\s`]{1,80}){0,6}) ["']?$/
/** Programs whose arguments are hashes, ids and file names, and words that start a line of code or of output. */
const takesIds = new RegExp(
  `^${anyOf(`git gh docker podman kubectl helm cd ls cat grep rg rm cp mv mkdir touch kill npm pip go cargo nix ipfs commit tree parent index
    import from return class def func const let var new type id uuid the a an and or at in is to of for with`)}$`,
)

function isBareSecret(text: string, argument: string, start: number): boolean {
  const [, name = '', found = argument] = /^([A-Za-z_]\w{0,40})=([^=].*)$/.exec(argument) ?? []
  if (/(?:^|_)id$|[a-z]I[dD]$/.test(name) || found.length < 16) return false
  if (!/\d/.test(found) || !isRandom(found) || isPlaceholder(found) || isLocation(found)) return false
  const [, program = '', others = ''] = command.exec(before(text, start, 300).replace(/^(?=.{300})./s, '?')) ?? []
  if (
    !program ||
    takesIds.test(program.replace(/.*\//, '')) ||
    /[=:,(]$|\b(?:the|is|was|against|since|to|blob|tree|id|sha\d*|commit|hash|checksum|rev)$/i.test(others)
  )
    return false
  return !isUuid(found) && !(isHex(found) && found.length < 32)
}

const calledPass =
  /\b(?:pass|pw|pwd)(?: (?:for|to|on)(?: [\w'’.-]{1,20}){1,3}?)?(?: is| was|['’]s| ?[:=-])?(?: now| still)? ["“'`]?([\p{L}\d][\p{L}\d!@#$%^&*_+-]{5,40})(?=["”'`]?[.,;)]?(?:[\s\0]|$))/dgiu
/** Without “is” or a colon, “pass” is usually the verb. */
function isStated(text: string, start: number): boolean {
  const lead = before(text, start, 60)
  if (lead.endsWith('PASS: ') && isOtherWord(text, start - 6, 'PASS')) return false
  return (
    /(?: is| was|['’]s|[:=-]| now| still) ["“'`]?$/.test(lead) ||
    /\b(?:my|our|the|wi-?fi|with|user(?:name)? \S+(?: and)?) (?:pass|pwd?) ["“'`]?$/i.test(lead)
  )
}

export function findDoubtfulSecrets(text: string): Span[] {
  return [
    ...matchSpans(text, bareArgument, 'uncertain', (found, start) => isBareSecret(text, found, start)),
    ...matchSpans(
      text,
      calledPass,
      'uncertain',
      (found, start) => isPasswordLike(found) && !isPlaceholder(found) && isStated(text, start),
    ),
  ]
}
