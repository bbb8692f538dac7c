/** Finds values that a name marks as secret, in configuration, code, prose, tables and SQL. */
import { anyOf, before, matchAt, matchesOf, type Span } from './spans.ts'
import { base64Text, isCode, isLocation, isPasswordLike, isPlaceholder, isRandom, isUuid } from './values.ts'

/** The kind of value expected: a `password` or `salt` may be a word, a `token` has digits or symbols, and a `key` looks random. */
type Label = 'password' | 'salt' | 'token' | 'key' | 'pin'

export const passwordWords = anyOf(`
  pass(?:word|wd|phrase|code|wort) kennwort mot.de.passe mdp contrase[ñn]a clave senha palavra.passe parola(?:.d.ordine)?
  wachtwoord has[łl]o heslo l[öo]senord(?:et)? adgangskoden? passord(?:et)? salasana(?:ni)? jelsz[óo] [şs]ifre(?:m|si)? lozinka geslo kata.sandi mật.khẩu
  парол[ья] κωδικός(?:.πρόσβασης)? パスワード 暗証番号 密码 密碼 口令 비밀번호 암호 كلمة.(?:المرور|السر) رمز.عبور סיסמה पासवर्ड รหัสผ่าน`)
const keyWords = anyOf('key schl[üu]ssel (?<![a-z])cl[ée]f? chave chiave ключ токен 密钥 令牌 キー トークン')
const keyword = new RegExp(
  `${passwordWords}|${keyWords}|pass|pwd?|psk|secret|token|credential|auth|salt|pepper|cookie|sess|sid|pin|pat|cv[vc]|seed|signature|app_?id`,
  'gi',
)
/** Words after the keyword that still name the secret itself, unlike `file`, `length` or `id`. */
const neutralEnd = new RegExp(
  `(?:_?\\d+|_${anyOf(`
    base data material value string str hex b64 base64 hash plain text raw prod production dev staging test live old new current
    primary secondary confirm confirmation local admin root db ro rw v`)}){1,3}$`,
)
const labels: readonly [Label, RegExp][] = [
  [
    'password',
    new RegExp(
      `${passwordWords}$|._(?:pass|pwd?)$|^pwd?$|(?:require|store|key|ssh|db|root|bind|admin|user|master|redis|sql|pg|mongo|smtp|mail|ftp|ldap|vnc|wifi|proxy)(?:pass|pwd?)$|psk$|^masterauth$`,
      'i',
    ),
  ],
  ['pin', /(?:^|_)(?:pin|pin_code|cv[vc])$/],
  [
    'token',
    /(?:secret|credentials?|^pass|_pat|(?:api|access|secret|private|account|app|master|encryption|signing|license|auth|shared)_?key)$/,
  ],
  ['token', /(?<!(?:page|next|continuation|sync|cancel|cancellation|eos|bos|pad|mask|public_key)_?)token$/],
  ['salt', /(?:^|_)(?:salt|pepper)$/],
  ['key', /(?:^|_)(?:auth|cookie|session|sid|seed|secrets|keys|app_?id)$|sess(?:ion)?id$/],
  [
    'key',
    new RegExp(
      `(?<!(?:pub|public|publishable|anon|site|host|cache|primary|foreign|partition|sort|row|idempotency|object|gpg)_?)${keyWords}$`,
    ),
  ],
]

function labelOf(name: string): Label | undefined {
  // The shell's working directories.
  if (name === 'OLDPWD' || name === 'NOPASSWD') return undefined
  const words = name
    .replaceAll(/([a-z])([A-Z])/g, '$1_$2')
    .toLowerCase()
    .replaceAll(/[ .-]+/g, '_')
    .replace(neutralEnd, '')
  return labels.find(([, pattern]) => pattern.test(words))?.[0]
}

const gap = '[ \\t]{0,40}'
const closing = String.raw`["'\`*\]]{0,3}`
/** How a name is joined to its value. After a `loose` joint, ordinary words are as likely as a value. */
const joints: readonly { pattern: RegExp; form: 'assigned' | 'quoted' | 'loose' }[] = [
  { form: 'quoted', pattern: new RegExp(String.raw`\??:?${gap}[&\w[\]<>|' ]{1,30}?${gap}=${gap}(?=["'])`, 'y') },
  // The name and the value are separate fields, perhaps with a few others between them.
  {
    form: 'assigned',
    pattern: new RegExp(
      String.raw`["']?(?:,| \{|:)?(?:\s{1,40}"?(?:type|description|sensitive|required)"?${gap}[:=][^\n]{1,120}){0,4}\s{0,40}["'-]{0,2}(?:[\w:]{0,9}value|default|secret-string|body)["']?(?:${gap}[:=]${gap}| (?=["'])|(?<=--\S+) )`,
      'yi',
    ),
  },
  { form: 'assigned', pattern: /(?:<\/(?:[\w-]{0,10}name|key)|"?(?: [^<>\n]{0,80})?)>\s{0,40}<(?:[\w-]{0,10}value|string)>/iy },
  {
    form: 'assigned',
    pattern: /"?(?: [^<>\n]{0,80})?>(?:<!\[CDATA\[)?(?=[^<>\n]{1,500}(?:<\/|\]\]>))/y,
  },
  {
    form: 'quoted',
    pattern: new RegExp(String.raw`(?:["'],|\(|["']?[\])]?${gap}(?:\|\||\?\?|or|[!=]==?))${gap}(?=b?["'])`, 'y'),
  },
  {
    form: 'assigned',
    pattern: new RegExp(String.raw`${closing}${gap}(?:=>|:=|:-|\?=|<-|[:=：](?![:=]))(?:\*\*(?= ))?${gap}`, 'y'),
  },
  {
    form: 'loose',
    pattern: new RegExp(
      String.raw`${closing}${gap}(?:[|:：][>|-]{0,2}(?:\*\*)?\s{0,40}(?:[>|]-?\s{1,40})?(?:\`{3}\w*\n)?|[-–—→] |[はが是为為은는]|[ \t])${gap}`,
      'y',
    ),
  },
  {
    form: 'loose',
    pattern: new RegExp(
      String.raw`\**(?: [^\s,;:=]{1,30}){0,7}?(?: ${anyOf(`is was to as be ist lautet est c['’]est es é è är er jest je это — là adalah هي`)}(?: now| still| just)?:?| ?[:：])\s{1,2}`,
      'y',
    ),
  },
]
const quotedValue =
  /(?:[bNr@]|\*\*)?(?:"([^"\n\0]{1,2000})"|'([^'\n\0]{1,2000})'|`([^`\n\0]{1,2000})`|[“„«「] ?([^”“»」\n\0]{1,200}?) ?[”“»」])/dy
const bareValue = /(?:\*\*(?!\*))?([^\s\0"'`\u3000-\u9fff\uac00-\ud7af\uff00-\uffef]{1,200})/dy
/** A value is judged by its start, which bounds the work for each name in a long line. This is the rest of it. */
const valueRest = /[^\s\0"'`<&;,]*/y
/** The end of an unquoted value: markup, the next parameter or punctuation. */
const afterValue =
  /<\/.*|\]\]>.*|[&;,][\w ]{2,30}=(?!=|$).*|;(?:User|Initial|Data|Integrated|Persist)$|(?:\*\*)?[.,;:)}|\\]{0,4}$/

export interface Value {
  text: string
  start: number
  quoted: boolean
  isGuess?: boolean
}

/** The quoted string or the word at `at`. */
export function valueAt(text: string, at: number): Value | undefined {
  const quoted = matchAt(quotedValue, text, at)
  const range = (quoted ?? matchAt(bareValue, text, at))?.indices?.find((found, group) => group > 0 && found)
  if (!range) return undefined
  const found = text.slice(...range)
  return { text: quoted ? found : found.replace(afterValue, ''), start: range[0], quoted: !!quoted }
}
export const spanOf = ({ text, start, isGuess }: Value): Span => ({
  kind: 'secret',
  start,
  end: start + text.length,
  ...(isGuess && { isGuess }),
})

/** Names of variables, and the labels of forms. */
const isName = (value: string): boolean =>
  /^[\p{L}_ .:/-]+$/u.test(value) && (/^[A-Z]+(?:_[A-Z]+)+$/.test(value) || labelOf(value.replace(/[.:]+$/, '')) !== undefined)
/** A public constant that names the purpose of a derived key, such as `notes-v1`. */
const isVersioned = (value: string): boolean => /^["']?[a-z][a-z /_-]+[ /_-]v\d["']?$/i.test(value)
const isSentence = (value: string): boolean => /^\p{Lu}[\p{L}'’]*(?: [\p{L}\d'’,]+)+[.!:?]?$|^\s|\s$/u.test(value)

/** `isLiteral`: the syntax leaves no doubt that a bare word is a value, and not a variable or prose. */
function isSecret(label: Label, { text, quoted }: Value, isLiteral: boolean): boolean {
  if (label === 'pin') return /^\d{3,8}$/.test(text) && text.length > 3
  if (
    text.length < 4 ||
    /^(?:pk_(?:test|live)|ses|toolu)_/.test(text) ||
    isPlaceholder(text) ||
    isLocation(text) ||
    ((!quoted || /\w\(.*\)$/.test(text)) && isCode(text))
  )
    return false
  // Generated salts contain any printable character, including a few spaces.
  if (quoted && text.length >= 40 && text.split(' ').length < text.length / 10 && /[ |<>]/.test(text) && isRandom(text))
    return true
  if (label === 'key')
    return (
      (text.length >= 16 && !/\s/.test(text) && isRandom(text) && !isUuid(text)) ||
      /^\d{16,}$/.test(text) ||
      /^\S+:\S+$/.test(base64Text(text) ?? '')
    )
  if (isSentence(text)) return false
  if (label === 'salt')
    return (
      text.length >= 6 &&
      !isName(text) &&
      !isVersioned(text) &&
      (isLiteral || isRandom(text) || /^(?=.*\d)(?=.*[A-Z])[\w+/=]+$/.test(text))
    )
  if (label === 'token' && !/\s/.test(text) && text.length >= 8 && isPasswordLike(text)) return true
  if (label === 'password' && !/\s/.test(text) && isPasswordLike(text)) return true
  if (!isLiteral || isName(text)) return false
  return label === 'password' ? /^[!-~\p{sc=Latin}\p{sc=Cyrillic} ]+$/u.test(text) : text.length >= 10 && !/\s/.test(text)
}

const keyPurpose = /(?:\bjwt|signing|encryption)\w*\W*[{:][^}]*$|\bpragma $/i
const nameEnd = /[\w-]{0,40}/y
const lineEnd = /[ \t]{0,20}(?:[\r\n\0"'`<]|#|$)/y

/** The Spanish “clave” is also the key to a problem, a “palabra clave” is a keyword, and the Italian “parola” is any word. */
function isFigurative(name: string, lead: string, joint: string, { text: value, quoted }: Value, rest: string): boolean {
  if (!/(?:clave|parola)$/i.test(name)) return false
  if (/(?:palabra|frase)s?[ _]clave$/i.test(lead + name)) return !(/\bmi /i.test(lead) && isPasswordLike(value))
  const isOwned =
    /\b(?:mi|tu|su|nuestra|nueva) $/i.test(lead) ||
    /wi-?fi|acceso|cuenta|usuario|correo|mail|banco|router|ordine|\b(?:mea|este)\b/i.test(joint)
  // After “clave es”, one quoted word is probably a password, unless it is a verb followed by its object.
  const isVerb = /^\p{Ll}+[aei]r$/u.test(value) && /^. (?!y |pero |para |si )\p{Ll}/u.test(rest)
  if (quoted && !isVerb && /^clave$/i.test(name) && /^ es:? $/.test(joint) && !/\s/.test(value)) return false
  const isAside = !quoted && value.startsWith('(')
  const isOrdinary = !/[\d@#$%^&*+_]|\p{Ll}\p{Lu}/u.test(value) && (isAside || !(/^\S+$/.test(value) && isPasswordLike(value)))
  return /^(?:clave|parola)$/i.test(name) && !isOwned && !/^["']? ?[:=]/.test(joint) && isOrdinary
}

function valueAfter(text: string, start: number, end: number, label: Label): Value | undefined {
  const name = text.slice(start, end)
  for (const { pattern, form } of joints) {
    const joint = matchAt(pattern, text, end)?.[0]
    const value = joint === undefined ? undefined : valueAt(text, end + joint.length)
    if (!value || !joint || (form === 'quoted' && !value.quoted)) continue
    if (
      isFigurative(
        name,
        before(text, start, 12),
        joint,
        value,
        text.slice(value.start + value.text.length, value.start + value.text.length + 12),
      )
    )
      continue
    // The next alternative of a regular expression.
    if (joint === '|' && /\(\?[:=!]|\(\w+\||\[\^|\/[gim]{1,3}$/.test(value.text)) return undefined
    const lead = before(text, start, 40)
    // Not passwords: the other branch of a conditional, the caption of a form's control, and the next setting.
    if (/\? ["']$/.test(lead) && /^["'] : $/.test(joint)) return undefined
    if (joint.endsWith('>') && /<(?:label|button)\b[^<>]*$/.test(before(text, start, 200)) && !/\d/.test(value.text))
      return undefined
    if (
      form === 'loose' &&
      /^(?:\$env:)?[A-Z]{3,}(?:_[A-Z]+)*=(?![=\s])/.test(text.slice(value.start, value.start + 60)) &&
      !/[:：]| is /.test(joint)
    )
      continue
    const isFlag =
      /^--?\w/.test(name) && /^[ =]$/.test(joint) && !value.text.startsWith('-') && /\d|[a-z]-[a-z]|^[a-z]{8,}$/.test(value.text)
    const isSetting =
      (joint === '=' && !/[a-z]/.test(name)) ||
      (joint === '=' && /[;?&]$|^[^(]*=[^\s(,]+[, ]$/.test(lead)) ||
      (label === 'password' &&
        /(?:(?:^|[\n\0])(?:\p{Lu}\p{Ll}+ )?|["`>]|[\w"]\.|<|\d[:→\t-])[\s*+-]*$/u.test(lead) &&
        !/(?:this|self)\.$/.test(lead) &&
        !!matchAt(lineEnd, text, value.start + value.text.length) &&
        !/^[a-z]+[A-Z_]|^[A-Z][a-z]+[A-Z]|[.,;]$/.test(value.text))
    const isDirective = /^(?:requirepass|masterauth)$/.test(name) || /\blogin \S+\s+$|\bENV $/.test(lead)
    const isCell =
      label === 'password' &&
      /\| *$/.test(joint) &&
      /^[a-z]{8,}(?<!ed|ing|able) *\|/.test(text.slice(value.start, value.start + 60))
    const isLiteral =
      form === 'loose'
        ? isFlag || isDirective || isCell || (value.quoted && label === 'password' && text[value.start - 1] !== '`')
        : (value.quoted &&
            !(joint.includes(',') && !/[A-Z]|^(?:--|x-)/.test(name) && !/\w\.\w+\.$/.test(lead)) &&
            !(joint[0] === '(' && !/^(?:set|with)|^PASSWORD$/.test(name))) ||
          (!value.quoted && (isSetting || isFlag || joint.endsWith('>') || /value/i.test(joint)))
    // Prose about keys and tokens is full of versions and counts.
    const isProse = form === 'loose' && !isLiteral && (label === 'token' || label === 'key')
    if (isProse && (/^ (?:id|name|fingerprint)\b/i.test(joint) || /^[Ss]ession$|[a-z]Session$|^SESSION$/.test(name))) continue
    if (isProse && !(isRandom(value.text) || (label === 'token' && /secret/i.test(name) && /\D\d/.test(value.text)))) continue
    // “Pat” also stands for a pattern. Outside the name of a setting, the value must look like a token.
    const isAbbreviation = /(?:[_-]p|[a-z]P)at$/.test(name) && !/git|ado|azure|token|api/i.test(name)
    if (isAbbreviation && !/\d/.test(value.text) && !isRandom(value.text)) return undefined
    if (isSecret(label, value, isLiteral)) {
      // An assignment says what its value is. A comparison, an argument or a sentence only suggests it.
      const isGuess = isAbbreviation || (label !== 'password' && (form === 'loose' ? !isLiteral : /[,(]|[!=]=/.test(joint)))
      const rest = !value.quoted && value.text.length > 195 ? matchAt(valueRest, text, value.start + value.text.length)?.[0] : ''
      return { ...value, text: value.text + (rest ?? ''), isGuess }
    }
    if (form === 'assigned' && value.quoted) return undefined
  }
  return undefined
}

const MAX_ROWS = 10_000
const cellsOf = (row: string, at: number, separator: string): Value[] =>
  Array.from(row.matchAll(new RegExp(`(?:'[^']*'|"[^"]*"|[^${separator}])*(?:[${separator}]|$)`, 'g')), ({ 0: cell, index }) => {
    const [, lead = '', text = ''] =
      /^(\s*(?:\*\*(?!\*))?["'`]?)(.*)$/s.exec(cell.endsWith(separator) ? cell.slice(0, -1) : cell) ?? []
    return { text: text.trimEnd().replace(/["'`]?(?:\*\*)?$/, ''), start: at + index + lead.length, quoted: /["'`]/.test(lead) }
  })
const secretCells = (columns: readonly (Label | undefined)[], cells: readonly Value[]): Span[] =>
  cells.flatMap((cell, index) => {
    const label = columns[index]
    return label && isSecret(label, cell, label === 'password' && !/\s/.test(cell.text)) ? spanOf(cell) : []
  })
const columnLabels = (header: string, separator: string): (Label | undefined)[] =>
  cellsOf(header, 0, separator).map(({ text }) => (text.length < 40 ? labelOf(text) : undefined))

/** Secret columns of Markdown tables, database output and CSV. A table may continue in the next message. */
export function findInTables(text: string): Span[] {
  const spans: Span[] = []
  let table: { separator: string; columns: (Label | undefined)[]; rows: number } | undefined
  for (const { 0: line, index } of text.matchAll(/[^\n\0]+/g)) {
    if (table && /^[\s|:+-]+$/.test(line)) continue
    const cells = table && line.length < 2000 && table.rows++ < MAX_ROWS ? cellsOf(line, index, table.separator) : []
    if (table && cells.length === table.columns.length) {
      spans.push(...secretCells(table.columns, cells))
      continue
    }
    table = undefined
    if (line.length > 300 || line.search(keyword) < 0) continue
    const separator = line.includes('|')
      ? '|'
      : /(?:^|")\w+(?: \w+){0,3}"?(?:[,;\t][\w"][\w" ]*)+\r?$/.exec(line)?.[0].match(/[,;\t]/)?.[0]
    const columns = separator && !/\|\||[=(]/.test(line) ? columnLabels(line, separator) : []
    // In a table of settings, the names are in the first column and `valueAfter` reads the rows.
    const isHeader = separator !== '|' || /^\r?\n[ |+:]*-[-:| ]/.test(text.slice(index + line.length, index + line.length + 12))
    if (separator && isHeader && columns.some(Boolean)) table = { separator, columns, rows: 0 }
  }
  return spans
}

const insertion = /\binsert\s{1,9}into\s{1,9}[\w."`]{1,100}\s{0,9}\(([^()]{1,1000})\)\s{0,40}values/gi
const insertedRow = /[\s,]{0,40}\(((?:'[^'\n]{0,500}'|\([^()\n]{0,200}\)|[^'()]){1,1000})\)/dy

function inInsertions(text: string): Span[] {
  const spans: Span[] = []
  for (const { 0: head, 1: names = '', index } of matchesOf(text, insertion)) {
    const columns = columnLabels(names, ',')
    for (
      let row = matchAt(insertedRow, text, index + head.length);
      row;
      row = matchAt(insertedRow, text, row.index + row[0].length)
    )
      spans.push(...secretCells(columns, cellsOf(row[1] ?? '', row.indices?.[1]?.[0] ?? 0, ',')))
  }
  return spans
}

/** The text that follows `PASS` in a test's report. A password is all that follows its label, and is no test's name. */
const testReport =
  /^\|FAIL|^ \(|^[:\]]?[ \t]+(?:(?:[Tt]est|Benchmark|Example|Fuzz)(?:[A-Z_]|s?\/)|\S+ (?:\(\d|[a-z]+ )|\S+\.[a-z]{1,4}\b)/

/** Whether a word that can label a secret means something else at `start`. */
export function isOtherWord(text: string, start: number, word: string): boolean {
  if (word === 'PASS') return before(text, start, 4) === '--- ' || testReport.test(text.slice(start + 4, start + 200))
  // The verb.
  if (/^pass (?:the|their|your|its|them|these|those|an?) /i.test(text.slice(start, start + 12))) return true
  if (/^pass [`"']?(?:--[a-z]|[A-Z][A-Z\d]*(?:_[A-Z\d]+)+=)/.test(text.slice(start, start + 60))) return true
  // One of a pattern's alternatives.
  if (
    /^\|[a-z]+[|)]/.test(text.slice(start + word.length, start + word.length + 20)) &&
    /\([^\s()]*$/.test(before(text, start, 60))
  )
    return true
  if (word === 'key') return /\bcache\b.{0,50} (?:from|with|for) $/i.test(before(text, start, 70))
  return word === 'passwd' && text[start - 1] === '/'
}

export function findLabelled(text: string): Span[] {
  const spans: Span[] = []
  const known = new Map<string, Label | undefined>()
  let done = 0
  for (const { 0: word, index } of matchesOf(text, keyword)) {
    if (index < done) continue
    let start = index
    while (start > index - 60 && /[\w-]/.test(text[start - 1] ?? '')) start--
    const end = index + word.length + (matchAt(nameEnd, text, index + word.length)?.[0].length ?? 0)
    // "API key" and "secret key" are also written as two words.
    const qualifier = /^key$/i.test(word) ? (/[a-z]+ $/i.exec(before(text, start, 12))?.[0] ?? '') : ''
    const name = qualifier + text.slice(start, end)
    const named = known.getOrInsertComputed(name, () => labelOf(name))
    // The words before a bare "key" say which kind of key it is.
    const label =
      named === 'key' && /^key$/i.test(text.slice(start, end)) && keyPurpose.test(before(text, start, 60)) ? 'token' : named
    const value = label && !isOtherWord(text, start, text.slice(start, end)) ? valueAfter(text, start, end, label) : undefined
    if (value) spans.push(spanOf(value))
    done = value ? value.start + value.text.length : end
  }
  return [...spans, ...inInsertions(text)]
}
