/** The pages that a browser gets where the UI cannot load. */
import type { IncomingHttpHeaders } from 'node:http'
import { commonHeaders, stylePolicy } from './headers.ts'
import { type Language, type Notice, noticeMessages } from './notice-messages.ts'

export const pageLimits = { requestTimeout: 10_000, headersTimeout: 10_000, keepAliveTimeout: 5_000, maxHeaderSize: 8_192 }

const style = `body{max-width:40rem;margin:0 auto;padding:2rem 1rem;font:1.05rem/1.55 system-ui,sans-serif;color:#1c1c1a;background:#fbfaf7}
h1{font-size:1.6rem;line-height:1.25}a.get{display:inline-block;padding:.7rem 1.2rem;border-radius:.5rem;background:#285c4d;color:#fff;text-decoration:none;font-weight:600}
code{display:block;overflow-wrap:anywhere;padding:.7rem;border:1px solid #cfcbc0;border-radius:.5rem;font-size:.95rem}
code.confirm{font-size:1.8rem;text-align:center}details{border-top:1px solid #cfcbc0;padding:.7rem 0}summary{font-weight:600;min-height:1.6rem;cursor:pointer}a{color:#1f5a48}
@media(prefers-color-scheme:dark){body{color:#eceae4;background:#191917}code,details{border-color:#4a4842}a{color:#8fd0bb}a.get{background:#8fd0bb;color:#10201b}}`

export const pagePolicy = stylePolicy(style)

export const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;')

/** The first supported language in `Accept-Language`. */
export function languageOf(header: string | undefined): Language {
  const asked = (header ?? '').slice(0, 200).split(',')
  const known = asked
    .map((one) => one.trim().slice(0, 2).toLowerCase())
    .find((one): one is Language => Object.hasOwn(noticeMessages, one))
  return known ?? 'en'
}

/** `content` is HTML. */
export const plainPage = (language: Language, title: string, content: string): string =>
  `<!doctype html><html lang="${language}" dir="${language === 'ar' ? 'rtl' : 'ltr'}"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><title>${escaped(title)}</title><style>${style}</style></head><body><main>
<h1>${escaped(title)}</h1>${content}</main></body></html>`

interface NoticePage {
  headers: Record<string, string>
  html: string
}

export function noticePage(asked: IncomingHttpHeaders, notice: Notice, detail: string): NoticePage {
  const language = languageOf(asked['accept-language'])
  const [title, text] = noticeMessages[language][notice]
  const code = detail && `<code class="${notice}" dir="ltr">${escaped(detail)}</code>`
  return {
    headers: { ...commonHeaders, 'content-type': 'text/html; charset=utf-8', 'content-security-policy': pagePolicy },
    html: plainPage(language, title, `<p>${escaped(text)}</p>${code}`),
  }
}

/** Whether a person opened the address. Programs keep getting problem documents. */
export const wantsPage = ({ method, headers }: { method?: string | undefined; headers: IncomingHttpHeaders }): boolean =>
  method === 'GET' && headers.accept?.startsWith('text/html') === true

/** The setting may be pasted into a shell, so it repeats only a plain host name. */
export const foreignHostPage = (asked: IncomingHttpHeaders, host = asked.host ?? ''): NoticePage =>
  noticePage(asked, 'foreign-host', `VIVIM_NAMES=${/^[\w.:-]{1,260}$/.test(host) ? host : 'HOST:PORT'}`)
