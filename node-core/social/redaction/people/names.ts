/** Finds names by what introduces them, in scripts that have capitals. */
import { before, matchAt, matchSpans, type Span } from '../detect/spans.ts'
import {
  acquaintance,
  firstPerson,
  followedBy,
  my,
  precededBy,
  type Reading,
  relative,
  wordEnd,
  wordStart,
  words,
} from './context.ts'
import { fold, type Lexicon, setOf } from './lexicon.ts'

const titles = `mr mrs ms miss mx dr doctor prof professor nurse herrn? frau sr sra srta dra doctora señor señora doña mme mlle monsieur madame docteur maître
  aunt auntie uncle grandma grandpa oma opa tante onkel`
const title = String.raw`(?:${words(titles)}\.?|${wordStart}M\.)(?: med\.)? `
/** Capitalized words that are no part of a name. */
export const notName = setOf(`${titles.replace('herrn?', 'herr herrn')}
  i the a an and or but if so as at in on of to for from with by is was are has had have he she it we they you my our your his her their this that these those there
  here what when where why how who which not no yes ok okay please thanks thank dear hi hello hey also then now just can could would should does did do let sorry
  sir madam all everyone team world folks guys again both name first last full date subject re address email phone mobile tel dob age street road avenue flat unit apt
  monday tuesday wednesday thursday friday saturday sunday january february march july september october november december today tomorrow yesterday christmas easter
  hiring human resources support service services sales department office committee admissions property management company ltd inc llc gmbh school university hospital
  user assistant system claude chatgpt gpt gemini copilot codex grok ai bot god none unknown null string test example sample error warning note step best kind regards sincerely
  ich er sie es wir ihr der die das ein eine mein meine und aber hallo liebe lieber damen herren zusammen leute geburtstag geld angst zeit fieber hilfe recht bescheid
  montag dienstag mittwoch donnerstag freitag samstag sonntag yo el la los las mi hola señores todos gracias je il elle nous vous le les mon ma bonjour merci messieurs`)
const personWord = new RegExp(`^(?:${relative}|${acquaintance})$`, 'iu')
export const particle = `(?:van|von|de[lnr]?|d[aiu]|dos|l[ae]|bin|ibn|al|el|ter|zu)`

const capitalized = /(?<![\p{L}\d_\\/.@#$<-])\p{Lu}[\p{L}\p{M}'’]/gu
const namePart = String.raw`\p{Lu}(?:['’]\p{Lu})?[\p{L}\p{M}]{1,24}(?:-\p{L}[\p{L}\p{M}]{1,24}){0,2}(?![\p{L}\d_]|\(\)|\.\p{Ll}{2})`
const firstPart = new RegExp(namePart, 'uy')
const nextPart = new RegExp(String.raw` (?:${particle}[ -]){0,2}(?:\p{Lu}\. ){0,2}(${namePart})(?!: ?\d)`, 'uy')

const person = `(?:${relative}|${acquaintance})`
const called = words(
  "is~called is~named named called name~is heißt namens se~llama llamad[oa] s['’]appelle prénommée? se~prénomme",
)
const lineStart = String.raw`(?:^|[\n\0])[ \t>*-]{0,6}`
const initials = String.raw`(?:\p{Lu}\. ?){0,2}`
const isIntroduced = precededBy(
  `(?:${words(
    `my~(?:full~|first~|last~|maiden~|sur)?name(?:~is|['’]s) (?:his|her|their)~name(?:~is|['’]s) ich~hei(?:ß|ss)e (?:mein|sein|ihr)~name~ist me~llamo (?:mi|su)~nombre~es
    je~m['’]appelle je~me~nomme mon~(?:pré)?nom~est je~soussignée?,? mi~chiamo meu~nome~é меня~зовут sign~(?:it|off|this)(?:~as|~from|~with)? née? geb\\.`,
  )}|${person}(?:['’]s)?,? ${called}):? `,
)
const followsRelation = precededBy(
  String.raw`(?:${my}|${words('your his her their')}|['’]s) (?:[\p{L}\d'’-]{1,15} ){0,3}${person}(?: is| was| ist| war| es| era| est)?(?:, | \(|: | [-–—] | )[*"“]{0,2}`,
)
const followsBareRelation = precededBy(String.raw`${person}(?:, | \(| is | )`)
const precedesRelation = followedBy(String.raw`(?:, | \(| (?:is|was|ist|es|est) )${my} (?:[\p{L}\d-]{1,15} ){0,2}${person}`)
/** German capitalizes nouns, so in a subordinate clause the word after a relative may be the object. */
const followsGerman = precededBy(String.raw`\b(?:mein|unser)\p{L}{0,2} (?:\p{L}{1,15} )?\p{L}{1,20}(?: ist)? `, 'u')
const followsTitle = precededBy(title + initials)
const followsSalutation = precededBy(
  `${words('dear liebe[rs]? sehr~geehrter? estimad[oa] querid[oa] cher chère')} (?:${title}){0,2}${initials}`,
)
const followsGreeting = precededBy(
  `${words('hi hello hey hiya morning thanks thank~you sorry congratulations birthday hallo moin servus danke hola gracias bonjour salut coucou merci')},? `,
)
const followsClosing = precededBy(
  String.raw`(?:${words('regards sincerely faithfully truly wishes gr(?:ü|ue)(?:ß|ss)en? gruß lg vg mfg atentamente saludos? abrazo cordialement salutations distinguées amicalement bises')}(?:[,.]?[ *]{0,4}(?:\r?\n[ >*]{0,4}){1,4}|, )|${words('best thanks thank~you cheers love yours warmly gracias merci danke')},[ *]{0,4}(?:\r?\n[ >*]{0,4}){0,3})${initials}`,
)
const endsLine = followedBy(String.raw`[ *.]{0,4}(?:$|[\r\n\0,("”])`)
const followsLabel = precededBy(
  String.raw`(?:${lineStart}|[,;|.] |["{])(?:${words(
    `(?:(?:full|first|last|given|family|legal|maiden|my|patient|child|student|employee|tenant|customer|account)(?:['’]s)?[~_]?)?name surname from to cc attn signed applicant insured policy~?holder
    account~holder beneficiary guardian (?:emergency~)?contact next~of~kin passenger guest attendees? (?:vor|nach|familien)name von an absender kontoinhaber(?:in)? versicherte[r]? patientin
    nombre(?:~completo|~y~apellidos)? apellidos? titular paciente de para nom(?:~complet|~de~famille)? prénom titulaire assurée?`,
  )}|${person})["*]{0,2} ?[:：|][ \t"*]{1,12}(?:${title})?`,
)
const followsSelf = precededBy(`${words(`i['’]?m i~am this~is it['’]s call~me ich~bin hier~ist soy je~suis c['’]est moi,? i,`)} `)
/** WhatsApp, Signal and IRC put the time first. */
const followsTime = precededBy(String.raw`\d[:.]\d\d(?:[ \u202f]?[ap]\.? ?m\.?)?(?:, [\d./]{6,10})?(?:\] | - )~? ?`)
const precedesTime = followedBy(String.raw`(?:,| —)? {1,3}[[(]?(?:today at |[\d./]{6,10},? )?\d\d?:\d\d(?![:\d])`)
const startsLine = precededBy(lineStart)
const followsContact = precededBy(
  `${words(`
    tell told ask(?:ed)? met meet(?:ing)? e?-?mail(?:ed)? text(?:ed)? messaged? call(?:ed)? invited? thank remind(?:ed)? marr(?:y|ied) dating owes? paid hired? fired?
    (?:letter|reply|e?mail|note|message)~for (?:trip|holiday|vacation|stay(?:ing)?|staying)~with (?:spoke|speak|talk(?:ed|ing)?|reply|respond|write|letter|e?mail|message|note|card|apologi[sz]e|sen[dt]~(?:it|this))~to (?:heard|e?mail|message|text|letter)~from
    (?:meeting|call|fight|argument|date|lunch|dinner|coffee|live|living|work(?:ing)?|spoke|up|appointment|interview|1:1)~with (?:gift|present|reference|toast|speech|eulogy|party|card)~for
    (?:mail|brief|nachricht)~(?:an|von) (?:streit|termin|gespräch)~mit (?:correo|carta|mensaje|escribe|dile|dije)~(?:a|para|de) (?:hablé|reunión|discutí)~con (?:mail|lettre|message|écris|dit|parlé)~(?:à|pour|de) (?:rendez-vous|disputée?|réunion)~avec`)} `,
)
const precedesContact = followedBy(
  String.raw` (?:and (?:i|me)|(?:said|says|thinks) s?he|und ich|y yo|et moi|(?:just |has |always )?(?:told|asked|texted|emailed|sent|called|owes|gave|invited|left|messaged) (?:me|us)|hat m(?:ir|ich)|me (?:dijo|escribió|debe|ha)|m['’]a|from (?:hr|work|accounting|finance|sales))${wordEnd}|,? \(\d\d?(?: \p{L}+)?\)| (?:is|ist|tiene|a) \d\d?(?= (?:and|und|years|Jahre|años|ans)|[,.])| (?:was|has been|got) (?:just |recently )?diagnosed|['’]s (?:birthday|teacher|school|wedding|funeral|doctor|mum|mom|dad)`,
)
const followsTopic = precededBy(
  `${words('why~(?:does|did) the about by like named called in at visit(?:ing)? read(?:ing)? watch(?:ed|ing)? using use saint st\\.? san hurricane storm über im nach en sobre à sur dans')} `,
)
const isInLowerCase =
  /\b(?:my (?:name is|(?:\d\d?[ -](?:year|month)[ -]old)|(?:(?:little|older|younger|best|baby) )?([a-z]{2,12}),?)|i'?m|ich heiße|me llamo|m'appelle) (\p{Ll}{3,20})(?: (\p{Ll}{3,20}))?/dgu
const followsDash = precededBy(String.raw`\n[–—-] ?`)
const precedesThing = followedBy(
  ` ${words('salad sauce cake soup syndrome disease law theorem effect test method diet prize award style')}`,
)
const publicTopic = new RegExp(
  words(`authors? editor novels? books? poems? plays? films? movies? series episode songs? albums? actor actress singer characters? president minister senator king queen emperor philosopher
    painter theory biography history essay quotes? podcast recipes? name~(?:my|our|a) eggs bible autor(?:in)? roman buch novela libro película livre auteur`),
  'iu',
)
const privateTopic = new RegExp(
  `${my} (?:\\p{L}{1,15} )?${person}|${words(`letter e-?mail reply invit(?:e|ation) wedding funeral birthday meeting appointment lease tenant landlord rent school teacher custody divorce colleague
    brief termin hochzeit carta cita boda lettre courrier mariage`)}`,
  'iu',
)
const listJoint = /(?: \(\d\d?\))?(?:,? (?:and|und|y|et|&) |, )(?=\p{Lu})/uy
const exampleNames = /^(?:alice|bob|charlie|carol|eve|mallory|john|jane)$/

/** The end of the name that starts at `start`, and its parts. */
function nameAt(text: string, start: number): { end: number; parts: string[] } | undefined {
  const first = matchAt(firstPart, text, start)?.[0]
  if (!first || notName.has(fold(first))) return undefined
  const parts = [fold(first)]
  let end = start + first.length
  for (let next = matchAt(nextPart, text, end); next?.[1] && parts.length < 4; next = matchAt(nextPart, text, end)) {
    if (notName.has(fold(next[1])) || /^[A-Z]{2,3}$/.test(next[1])) break
    parts.push(fold(next[1]))
    end += next[0].length
  }
  return { end, parts }
}

export function findNames({ text, voiceAt, isFiction }: Reading, lexicon: Lexicon): Span[] {
  /** Where the last line of a pasted chat began. */
  let lastSpeaker = -Infinity
  /** Whether the context makes a private person's name of these words. The weaker the context, the more the words must look like one. */
  function isName(start: number, end: number, parts: readonly string[], isListed: boolean): boolean {
    const [first = ''] = parts
    const isGiven = lexicon.givenNames.has(first.split('-')[0] ?? '')
    const isWord = lexicon.words.has(first)
    const isPlain = isGiven && !isWord && !exampleNames.test(parts.join(' '))
    const isAcronym = /^\p{Lu}{2,5}$/u.test(text.slice(start, end))
    const looksLikeOne = isGiven || (!isAcronym && !parts.some((part) => lexicon.words.has(part)))
    const isFull = parts.length > 1
    if (isIntroduced(text, start))
      return !isFiction(start) || (voiceAt(start) === 'user' && firstPerson.test(before(text, start, 40)))
    if (followsRelation(text, start) || precedesRelation(text, end))
      return (
        (isGiven || (looksLikeOne && voiceAt(start) !== 'tool' && (isFull || !followsGerman(text, start)))) &&
        (voiceAt(start) === 'user' || !isFiction(start))
      )
    if (isFiction(start) || lexicon.publicFigures.has(parts.join(' '))) return false
    if (isListed) return isPlain || (isGiven && !isFull)
    if (followsSalutation(text, start)) return looksLikeOne || followsTitle(text, start)
    if (followsClosing(text, start)) return isGiven || (looksLikeOne && endsLine(text, end))
    if (followsTime(text, start) && text[end] === ':') return looksLikeOne && !isAcronym
    const voice = voiceAt(start)
    if (followsLabel(text, start))
      return voice === 'user' ? isPlain || (looksLikeOne && (isFull || !isWord) && endsLine(text, end)) : isPlain && isFull
    if (voice === 'tool') return false
    if (exampleNames.test(parts.join(' ')) && voice !== 'user') return false
    if (followsGreeting(text, start)) return isGiven || (looksLikeOne && /[,!]/.test(text[end] ?? ''))
    if (voice !== 'user') return false
    if (followsTitle(text, start)) return !isAcronym
    if (followsSelf(text, start))
      return (
        isPlain ||
        (isGiven && (isFull || endsLine(text, end))) ||
        (looksLikeOne && isFull && !first.endsWith('ing') && endsLine(text, end))
      )
    if (followsDash(text, start) && /^ *(?:$|[\r\n\0])/.test(text.slice(end, end + 3))) return isGiven && !isFull
    if (text[end] === ':' && startsLine(text, start)) {
      const isSpeaker = isPlain || (looksLikeOne && !isAcronym && start - lastSpeaker < 300)
      if (isSpeaker) lastSpeaker = start
      return isSpeaker
    }
    if (!isGiven) return looksLikeOne && (precedesContact(text, end) || (isFull && followsContact(text, start)))
    if (followsContact(text, start) || precedesContact(text, end)) return true
    if (!isPlain) return false
    if (startsLine(text, start) && precedesTime(text, end)) return true
    if (followsTopic(text, start) || precedesThing(text, end)) return false
    if (followsBareRelation(text, start) || (isFull && /^(?:,|\r?\n) ?(?:\d|born|geb|née?|nacid)/.test(text.slice(end, end + 8))))
      return true
    const nearby = `${before(text, start, 160).split('\0').at(-1)} ${text.slice(end, end + 160).split('\0', 1)[0]}`
    if (publicTopic.test(nearby)) return false
    // Public figures go by their full names, so a given name alone is probably someone whom the writer knows.
    return privateTopic.test(nearby) || (!isFull && firstPerson.test(nearby))
  }

  const spans: Span[] = []
  let [done, listed] = [0, -1]
  for (const { index: start } of text.matchAll(capitalized)) {
    const name = start < done ? undefined : nameAt(text, start)
    if (!name) continue
    const found = isName(start, name.end, name.parts, start === listed) && !personWord.test(name.parts[0] ?? '')
    if (found) spans.push({ kind: 'name', start, end: name.end })
    // The surname of a public figure may also be a given name.
    if (found || lexicon.givenNames.has(name.parts[0] ?? '')) done = name.end
    if (found) listed = name.end + (matchAt(listJoint, text, name.end)?.[0].length ?? -1)
  }
  for (const { 0: phrase, 1: role, 2: first = '', 3: second, indices } of text.matchAll(isInLowerCase)) {
    const [start = 0, end = 0] = indices?.[2] ?? []
    const isPlain = (word: string): boolean => !lexicon.words.has(fold(word)) && !notName.has(fold(word))
    if ((role && !personWord.test(role)) || !lexicon.givenNames.has(fold(first)) || !isPlain(first) || voiceAt(start) !== 'user')
      continue
    const hasSurname = second && /^(?:my name|ich|me |m')/.test(phrase) && isPlain(second)
    spans.push({ kind: 'name', start, end: hasSurname ? end + 1 + second.length : end })
  }
  // Forms may give the surname first.
  return [
    ...spans,
    ...matchSpans(
      text,
      /\b(?:Name|NAME|Patient|PATIENT|Nom|Nombre): {1,9}(\p{Lu}[\p{L}'-]{1,24}, \p{Lu}[\p{L}-]{1,24})/dgu,
      'name',
      (found) => lexicon.givenNames.has(fold(found.split(', ')[1] ?? '')),
    ),
  ]
}
