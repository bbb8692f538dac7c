/** Finds secrets by their own shape: vendors' tokens and random strings. */

import { lintSource } from '@secretlint/core'
import { secretLintProfiler } from '@secretlint/profiler'
import { rules } from '@secretlint/secretlint-rule-preset-recommend'
import { countUpTo } from './decode.ts'
import { findInTables, findLabelled } from './labelled.ts'
import { anyOf, before, coveredBy, matchAt, matchesOf, matchSpans, type Span } from './spans.ts'
import { base64Text, isHex, isLocation, isPatterned, isPlaceholder, isRandom, isUuid } from './values.ts'

/**
 * `filter-comments` would let a "secretlint-disable" comment in the text turn scanning off. The others report a whole URL or
 * assignment, of which our rules redact only the secret.
 */
const unusedRules = /-(?:filter-comments|basicauth|database-connection-string|aws|privatekey)$/
const config = { rules: rules.filter(({ meta }) => !unusedRules.test(meta.id)).map((rule) => ({ id: rule.meta.id, rule })) }
/** secretlint compares each of its findings with the others, so it gets the text in windows. */
const WINDOW = 20_000
const OVERLAP = 1000
const tokenRest = /[\w+/=-]{0,500}/y
/** Whatever secretlint reports is a long run of characters, or a short one with a separator inside. Plain sentences have neither. */
const mayHoldToken = /[^\s\0]{16}|_|\w[.:=-]\w/

export async function lintSecrets(text: string): Promise<Span[]> {
  // For a short post, setting up the rules costs far more than running them.
  if (text.length < WINDOW && !mayHoldToken.test(text)) return []
  // The profiler would keep the timing marks of every run.
  secretLintProfiler.setEnabled(false)
  const spans: Span[] = []
  for (let at = 0; at < text.length; at += WINDOW) {
    const content = text.slice(at, at + WINDOW + OVERLAP).replaceAll('\0', '\n')
    const { messages } = await lintSource({
      source: { content, filePath: 'share.txt', ext: '.txt', contentType: 'text' },
      options: { config, noPhysicFilePath: true },
    })
    for (const { range } of messages) {
      // Some rules report a range that ends inside the secret.
      const [start, end] = [at + range[0], at + range[1] + (matchAt(tokenRest, text, at + range[1])?.[0].length ?? 0)]
      if (!isPlaceholder(text.slice(start, end)) && !/[\s"]/.test(text.slice(start, end)))
        spans.push({ kind: 'secret', start, end })
    }
  }
  return spans
}

/** Prefixes that secretlint lacks, or accepts only at an exact length. `classify` covers unknown vendors. */
const prefixes = anyOf(String.raw`
  sk[-_] [sr]k_(?:live|test)_ gh[opusr]_ github_pat_ gl(?:pat|rt|dt|ptt|cbt|agent|oas|soat)- gl(?:sa|c)_ xox[a-z][-.] xapp- xai- pplx-
  gsk_ vivim_ ya29\. 1//0 whsec_ pypi-Ag do[opr]_v1_ GOCSPX- AGE-SECRET-KEY-1 npm_ hf_ AIza r8_ nvapi- tvly- csk- fc- fw_ pcsk_ lsv2_
  sbp_ sb_secret_ sntry[su]_ shp(?:at|ca|pa|ss)_ dapi dp\.(?:pt|st|sa|ct)\. pscale_ PMAK- pul- rubygems_ xkeysib- SG\. sq0(?:atp|csp)-
  hv[sb]\. ATATT ATBB AKCp NRAK- HRKU- dckr_pat_ tskey- fo1_ fm2_ nfp_ rnd_ re_ ntn_ secret_ lin_api_ figd_ ops_ey phx_ napi_ key-
  EAA[A-Z] ABSK AQ\.A LTAI AKID sgp_ e2b_ sha256~ nsec1 [xz]prv`)
const prefixed = new RegExp(
  String.raw`(?<![A-Za-z\d_])(?<![A-Za-z\d]-)${prefixes}[\w-]{4,4000}(?:[.+/][\w+/-]{8,4000}){0,3}={0,2}`,
  'g',
)
const shapes = [
  /\b(?:AKIA|ASIA)[A-Z0-9]{16}\b/g,
  /(?<![\w-])eyJ[\w-]{8,}\.[\w-]{2,}\.[\w-]*/g,
  // Telegram, Discord, Twilio, Mailchimp, Airtable, Terraform and Entra ID.
  /(?<!\d)\d{8,12}:AA[\w-]{33}/g,
  /\b(?:[MNO][\w-]{23,27}\.[\w-]{6}\.(?=[\w-]{0,26}\d)[\w-]{27,40}|SK[\da-f]{32}\b|[\da-f]{32}-us\d\d?\b|pat\w{14}\.[\da-f]{64})/g,
  /\.atlasv1\.(?<=\b(?=(\w{14}\.atlasv1\.[\w=-]{60,90}))\w{14}\.atlasv1\.)/dg,
  /(?<![\w~.-])[\w~.-]{3}\dQ~[\w~.-]{31,34}/g,
]
const isToken = (found: string): boolean =>
  (!isPlaceholder(found) &&
    found.length >= 18 &&
    found
      .split(/[_.-]/)
      .some((part) => part.length >= 8 && (isRandom(part) || /\d\D+\d|[A-Z].*[a-z].*\d|[a-z][A-Z]{2}/.test(part)))) ||
  isUuid(found.slice(-36))

const longRun = /(?<![\w+/-])[\w+/-]{16,}={0,2}/g
const keyNearby =
  /(?:\b|_)(?:keys?|tokens?|secrets?|credentials?|passwords?|login(?=[ =]$))\b|apikey|schlüssel|clé|clave|chave|ключ|токен|密钥|キー|トークン/gi
const publicNearby =
  /\b(?:commit|cat-file|sha\d*|md5|hash|digest|checksum|fingerprint|etag|integrity|nonce|revision|public|publishable|primary|cache|foreign|idempotency|ssh-\w+|ecdsa-[\w-]+|address|contract|request|trace|gpg|recv-keys)\b|(?:\b|_)(?:uu)?id\b|[a-z]Id\b|page_?token|base64,|did:key|h1:/i
/** Identifiers and public keys that have the shape of a vendor's token. */
const publicPrefix =
  /^(?:sha\d+|pk|phc|ses|prt|session|agent|task|shell|snapshot|tmp|bash|msg|req|resp|rs|fc|call|(?:srv)?toolu|chatcmpl|run|thread|asst|file|org|proj|user|sess|cus|price|pmc?|bpc|prod|pi|sub|evt|acct|cs|dpl|prj|env|index|chunk|main|sb_publishable)[_-]|^AAAA[BCE]|^0x[\da-fA-F]{40}$/

/** A call or setting whose first long argument is a key. */
const cipherLead =
  /\b(?:Fernet|AES\w{0,4}(?:\.new)?|hmac\.new|SecretKeySpec|SecretBox|create(?:C|Dec)ipheriv|encrypt(?:ion)?|Wallet|accounts|privateKeyToAccount|from_key)(?:\((?:["'][\w-]{1,20}["'], ?)?| ?[:=] ?\[?)b?["'`]?$/
/** The start of a string argument. Functions that look up, compare or decode are given identifiers and data. */
const argument = /([\w\]]+)\((?:(?:"[^"]*"|'[^']*'|[\w.$]+), ?)*b?["']$/
const takesData =
  /^(?:get|find|fetch|load|read|delete|remove|update|retrieve|open|doc|to[A-Z]|assert|expect|is|eq|print|log|has|includes|test|it$)|id$|hash|sha|md5|decode|atob|from|^parse|equal/i
/** An environment variable. Few hold anything random but secrets, and those few say so in their names. */
const variable = /(?:^|\W)([A-Z][A-Z\d]*(?:_[A-Z\d]+)+)(?:=|"?: )["']?$/
const publicVariable =
  /(?:^|_)(?:(?:UU|GU|S|C)?IDS?|SHA\d*|MD5|HASH|DIGEST|(?:CHECK)?SUM|COMMIT|REV(?:ISION)?|REF|VERSION|TAG|PUB(?:LIC|LISHABLE|KEY)?|SITE|ADDR(?:ESS)?|CONTRACT|FINGERPRINT|THUMBPRINT|GPG|TENANT|ACCOUNT|ZONE|PROJECT|NAME(?:SPACE)?|BUCKET|CONTAINER|SESSION|TRACE|CHARS|ALPHABET)(?:_|$)/
/** A command that prints a secret, or a file that holds one, shortly before the output. */
const printsSecret =
  /(?:\b(?:cat|type|echo|printenv|file_path|path)\b(?! \.git\/)[^\n\0]{0,80}(?:key|token|secret|passw(?:or)?d)(?:\.txt)?|openssl rand [^\n\0]{1,20}|\b(?:token_hex|token_urlsafe|randomBytes)\([^\n\0]{1,50}|\bgenkey|auth (?:print-access-)?token)["'\s}\0]{0,12}[\n\0](?: {0,6}1[\t→])?$/i
/** A sentence that announces a key, right before the token. */
const announcement =
  /\b(?:my|our|your|new|api) (?:\w+ ){0,2}(?:key|token|secret)\b(?: is| below| here|[,.!?])(?:[^\n.!?]{0,60}[.!?])?\s{1,4}(?:(?:it['’]s|(?:here )?it is:?) )?(?:`{1,3}\n?)?$/i

/** Labels that mark a token as harmless: a key's id, a cache key, a branch or a conversation. */
const identifierLead =
  /(?:\b(?:key[ _-]?id|kid|(?:cache|idempotency|dedupe?|partition|object|lock)[ _-]?key|cache .{0,50}(?:from|with|for) key.{0,40}|branch|checkout(?: -b)?|worktree|(?:agent|shell|task|message|thread|conversation|tool_use)[ _]?id|slug|uuid)|--resume|(?<=(?:resume|continue|claude|codex|agent|chat) (?:\w{1,5} )?)session(?: id)?)(?: is)?["'`*]{0,2}(?: ?[:=])? ?["'`]?$/i
/** Folders that programs make for their temporary files. */
const temporaryFolder = /(?:\/(?:tmp|var\/folders|private\/var|\.cache)\/|\\Temp\\)[^\s"']{0,160}$/

/** Classifies a token by its sentence. `perhaps`: the sentence mentions a key, but its syntax does not tie that to the token. */
function calledA(text: string, start: number, end: number): 'key' | 'perhaps' | 'public' | undefined {
  const lead =
    before(text, start, 100)
      .replace(/:\**\s*(?:```\w*\s*)?$/, ': ')
      .split(/[\n\0]|[.!?;] /)
      .at(-1) ?? ''
  const key = Array.from(lead.matchAll(keyNearby)).at(-1)
  if (identifierLead.test(lead)) return 'public'
  if (/\bcookies?\b\W{1,5}\{/i.test(lead) || cipherLead.test(lead)) return 'key'
  if (/^(?:it['’]s|(?:here )?it is:?)?[\s`]*$/i.test(lead) && announcement.test(before(text, start, 120))) return 'key'
  if (/^(?: *1[\t→])?$/.test(lead) && printsSecret.test(before(text, start, 160))) return 'key'
  const name = variable.exec(lead)?.[1]
  if (name && !publicVariable.test(name) && !isUuid(text.slice(start, end))) return 'key'
  // A word in an earlier clause does not describe the key.
  const clause = key ? lead.slice(Math.max(0, key.index - 14, lead.lastIndexOf(', ', key.index))) : lead.slice(-40)
  if (publicNearby.test(clause)) return 'public'
  const callee = argument.exec(lead)?.[1]
  if (callee && !takesData.test(callee) && (end - start === 32 || /[g-z].*[G-Z]|[G-Z].*[g-z]/.test(text.slice(start, end))))
    return 'key'
  if (/^["']? ?\| ?[\w -]{1,40}\b(?:secrets?|login)\b/.test(text.slice(end, end + 60))) return 'key'
  // In code, `findLabelled` decides what belongs to a name.
  if (/ -[kKp] ["']?$|login=$/.test(lead) && end - start >= 24) return 'key'
  // A key that is converted or quoted again on its way to its name.
  if (
    key &&
    /^\w+(?:["'], ?["'\\]{2,3}| ?= ?[\w.:]{1,40}\(b?["'])$/.test(lead.slice(key.index)) &&
    !/get|find|load|hash/i.test(lead.slice(key.index))
  )
    return 'key'
  if (key) return /=(?!%s)|\{|["'][,:] /.test(lead.slice(key.index)) ? 'perhaps' : 'key'
  return /^["'`]? (?:is|as|was|for|an?|the) (?:\w+ ){1,4}?(?<!public |primary |cache )(?:key|token|secret|password)\b/i.test(
    text.slice(end, end + 60),
  )
    ? 'key'
    : undefined
}

function classify(text: string, start: number, end: number): Span['kind'] | undefined {
  const found = text.slice(start, end)
  if (found.length > 20_000 || publicPrefix.test(found) || !isRandom(found) || isPlaceholder(found)) return undefined
  const inside = base64Text(found)
  // A user and a password, unless it is one of GitHub's ids, such as `04:User1`.
  if (inside)
    return /PRIVATE KEY-|^(?!0\d+:[A-Z])[\w.@-]+:(?!\/\/)\S+$/.test(inside) ||
      [findLabelled, findInTables, findVendorTokens].some((find) => find(inside).length > 0)
      ? 'secret'
      : undefined
  // Part of a URL, a path or a file name.
  if (/[.:@]/.test(text[start - 1] ?? '') && found.includes('/')) return undefined
  if (/^\.[a-z]{2}/.test(text.slice(end, end + 3)) || /^\/(?:[a-z]+|Users)\/|[a-z]{3}\/[a-z]{3,}\//.test(found)) return undefined
  // A path of UUIDs.
  if (found[36] === '/' && isUuid(found.slice(0, 36))) return undefined
  // A package and its version.
  if (/^@\d+\.\d/.test(text.slice(end, end + 8))) return undefined
  // A repository and its commit.
  if (/^[\da-f]{40}$/.test(found) && /\w\/[\w.-]+@$/.test(before(text, start, 80))) return undefined
  if (temporaryFolder.test(before(text, start, 170) + found.slice(0, 14))) return undefined
  // A branch or a file: words, and then perhaps an id.
  if (/^\/?[a-z]{2,20}\/[a-z\d]{2,20}-[a-z\d]{2,20}-|^(?:[a-z]{2,20}-){3}/.test(found) && !/key|token|secret|live/.test(found))
    return undefined
  const called = calledA(text, start, end)
  if (called === 'key' || called === 'public') return called === 'key' ? 'secret' : undefined
  const [, prefix = '', body = ''] = /^((?:[a-z][a-z\d]{1,11}[_-]){1,3})([A-Za-z\d]{20,}|[\w-]{32,})$/.exec(found) ?? []
  if (
    /(?:^|[_-])(?:key|[op]at|tok|token|secret|api|live|prod|dev)[_-]|(?:^|[\d_-])sk[_-]/.test(prefix) ||
    (body.length >= 32 && /[A-Z]/.test(body))
  )
    return 'secret'
  // Hexadecimal strings and UUIDs are nearly always hashes and identifiers, also after a name or a diff's sign.
  const isHash =
    isHex(body || found) ||
    /(?:^|[+-]|^[a-z]{1,6}\/)[\da-f]{40}(?:[\da-f]{24})?(?:[+-]|$)/.test(found) ||
    /[\da-f]{8}(?:-[\da-f]{4}){3}-/i.test(found)
  // Directly after “key”, with only punctuation between, even a shorter string or a hash may be a secret.
  const followsKey = called === 'perhaps' && !isUuid(found) && /(?:key|token|secret)\W{1,8}$/i.test(before(text, start, 20))
  return found.length >= (followsKey ? 20 : 24) && found.length <= 200 && (followsKey || !isHash) && !isPatterned(found)
    ? 'uncertain'
    : undefined
}

const substitution =
  /(?<=\b(?:sed|perl)\b[^\n\0]{0,300}?["' ;]|:%)s([/|#@,])((?:\\.|(?!\1)[^\n\0]){0,300})\1((?:\\.|(?!\1)[^\n\0]){16,500})\1/dg

/** The two sides of `s/old/new/` read like a path. Each is judged on its own, with the rest of its command as its label. */
function inSubstitutions(text: string): Span[] {
  if (!/\b(?:sed|perl) |:%s/.test(text)) return []
  return matchesOf(text, substitution).flatMap(({ 0: command, indices = [] }) =>
    indices.slice(2).flatMap(([from, to] = [0, 0]) =>
      matchSpans(text.slice(from, to), longRun, 'uncertain').flatMap(({ start, end }): Span | [] => {
        const value = text.slice(from + start, from + end)
        const words = command.replace(value, ' ').replaceAll(/[/|#@,]/g, ' ')
        if (!isRandom(value) || isPlaceholder(value) || isPatterned(value) || isLocation(value)) return []
        const isKey = /key|token|secret|passw/i.test(words)
        if (!isKey && (publicNearby.test(words) || publicPrefix.test(value) || isUuid(value))) return []
        return { kind: isKey ? 'secret' : 'uncertain', start: from + start, end: from + end }
      }),
    ),
  )
}

export function findRandomStrings(text: string): Span[] {
  // Certificates and public keys are lines of random characters.
  const blocks = matchSpans(text, /-----BEGIN (?:CERTIFICATE|[A-Z ]{0,10}PUBLIC KEY)[A-Z ]{0,10}-----[\w+/=\s]*/g, 'uncertain')
  let next = 0
  const runs = matchSpans(text, longRun, 'secret').flatMap(({ start, end }) => {
    while ((blocks[next]?.end ?? Infinity) <= start) next++
    const kind = (blocks[next]?.start ?? Infinity) <= start ? undefined : classify(text, start, end)
    return kind ? { kind, start, end } : []
  })
  const isSecret = coveredBy(runs.filter(({ kind }) => kind === 'secret'))
  const substituted = inSubstitutions(text).filter((span) => !isSecret(span))
  const starts = substituted.map(({ start }) => start)
  const holdsOne = ({ start, end }: Span): boolean => countUpTo(starts, end - 1) > countUpTo(starts, start - 1)
  return [...runs.filter((span) => span.kind === 'secret' || !holdsOne(span)), ...substituted]
}

/** A line break, or the quotes between two joined strings, and then more of a token. */
const continuation =
  /(?:["'] ?[+.]?\s{0,40}\+? ?["']|\r?\n[ \t>#]{0,20})([\w+/-]{4,400}={0,2})(?=[\s\0"'`,;)]|\.(?!\w)|$)(?! ?[=:])/y

/** Extends a secret over the lines that it was wrapped to. */
export function unwrapped(text: string, span: Span): Span {
  let { end } = span
  for (let more = matchAt(continuation, text, end); more; more = matchAt(continuation, text, end)) {
    const rest = more[1] ?? ''
    const isRest =
      rest.length < 16
        ? /\d[A-Za-z]|[a-z][A-Z]{2}|[A-Z][a-z]?[A-Z][a-z]|[a-z][A-Z].?\d/.test(rest) || isRandom(rest)
        : isRandom(rest)
    // The next line of a settings file starts with a name.
    if (!isRest || /^[A-Z]+(?:_[A-Z\d]+)+=$/.test(rest) || end - span.start > 8000) break
    end += more[0].length
  }
  return { ...span, end }
}

export function findVendorTokens(text: string): Span[] {
  const spans: Span[] = []
  for (const match of matchSpans(text, prefixed, 'secret')) {
    if (match.end <= (spans.at(-1)?.end ?? 0)) continue
    const span = unwrapped(text, match)
    if (isToken(text.slice(span.start, span.end))) spans.push(span)
  }
  return [...spans, ...shapes.flatMap((pattern) => matchSpans(text, pattern, 'secret', (found) => !isPlaceholder(found)))]
}
