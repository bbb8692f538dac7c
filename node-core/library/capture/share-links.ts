/** Fetches the conversation behind a public share link. It sends no cookies and never tries to pass a bot challenge. */

import { type Capture, type ChatSite, captureLimits, codexSharePath, shareRequest } from '../../contract/capture.ts'
import { VivimError } from '../../contract/errors.ts'
import type { HttpClient, HttpResponse } from '../../ports/web.ts'
import { linksIn } from '../../text/links.ts'

const ID = String.raw`([\w%=-]{6,200})/?$`
const linkPatterns: readonly (readonly [ChatSite, RegExp])[] = [
  ['chatgpt', new RegExp(String.raw`^(?:chatgpt\.com|chat\.openai\.com)/(?:share(?:/e)?|s)/${ID}`)],
  ['claude', new RegExp(String.raw`^claude\.ai/share/${ID}`)],
  ['gemini', new RegExp(String.raw`^(?:gemini\.google\.com/share|g\.co/gemini/share|share\.gemini\.google)/${ID}`)],
  ['deepseek', new RegExp(String.raw`^chat\.deepseek\.com/share/${ID}`)],
  ['grok', new RegExp(String.raw`^grok\.com/share/${ID}`)],
]
const TIMEOUT_MS = 30_000

export interface ShareLink {
  site: ChatSite
  id: string
  url: string
}

export function parseLink(text: string): ShareLink | undefined {
  const url = URL.parse(text)
  const address = `${url?.host}${url?.pathname}`
  for (const [site, pattern] of linkPatterns) {
    const id = pattern.exec(address)?.[1]
    if (id) return { site, id, url: `https://${address}` }
  }
  return undefined
}

/** The link in pasted text, if that is all it holds. Phones put a title or a short sentence beside a share link. */
export function linkIn(text: string): string | undefined {
  if (text.length > 500 || text.trimStart().startsWith('<')) return undefined
  // An address bar leaves out the scheme.
  if (!/\s/.test(text.trim()) && parseLink(`https://${text.trim()}`)) return `https://${text.trim()}`
  if (/^https?:\/\/[!-~]+$/i.test(text.trim())) return text.trim()
  const [link, other] = linksIn(text)
    .map(({ start, end }) => text.slice(start, end))
    .filter((address) => /^http/i.test(address))
  return link && !other && (link === text.trim() || parseLink(link)) ? link : undefined
}

function bodyOf({ status, headers, body }: HttpResponse): string {
  const challenged = headers['cf-mitigated'] !== undefined || headers['x-amzn-waf-action'] !== undefined
  if (challenged || [401, 403, 429, 503].includes(status)) throw new VivimError('site-challenge')
  if (status === 404 || status === 410) throw new VivimError('not-found', 'The share link is wrong, or its owner deleted it.')
  if (status !== 200) throw new VivimError('peer-unreachable', `The site returned HTTP ${status}.`)
  return Buffer.from(body).toString()
}

/** Errors: `bad-request` for any other address, `site-challenge`, `not-found`, `peer-unreachable`, `too-large`. */
export async function fetchShare(web: Pick<HttpClient, 'request'>, text: string, signal: AbortSignal): Promise<Capture> {
  const link = parseLink(text)
  if (!link)
    throw new VivimError(
      'bad-request',
      'That is not a public share link of ChatGPT, Claude, Gemini, DeepSeek or Grok. The browser extension saves private chats.',
    )
  const options = { limit: captureLimits.bytes / 2, timeout: TIMEOUT_MS, signal }
  if (link.site === 'chatgpt') {
    const address = new URL(codexSharePath(link.id) ?? link.url, link.url).href
    return { site: link.site, id: link.id, shared: true, replies: [bodyOf(await web.request(address, options))] }
  }
  const { site } = link
  // Gemini's short links redirect to the share's real id.
  const isShort = site === 'gemini' && !link.url.startsWith('https://gemini.google.com/')
  const { id } = (isShort && parseLink((await web.request(link.url, options)).url)) || link
  const { path, form } = shareRequest(site, id)
  const post = form && { headers: { 'content-type': 'application/x-www-form-urlencoded' }, body: form.toString() }
  const origin = site === 'gemini' ? 'https://gemini.google.com' : new URL(link.url).origin
  const reply = bodyOf(await web.request(origin + path, { ...options, ...post }))
  // Where JSON is due, a page is a challenge that came with status 200.
  if (/^\s*</.test(reply)) throw new VivimError('site-challenge')
  return { site, id, shared: true, replies: [reply] }
}
