/**
 * The public page of an authorization request. It shows a number and takes no input. Its HTML holds nothing from the request: the
 * script sets the app's name as text.
 */
import { hash } from 'node:crypto'
import { pageMessages } from './page-messages.ts'
import { oauthPaths } from './paths.ts'

const style = `:root{color-scheme:light dark}
body{max-width:30rem;margin:0 auto;padding:3rem 1.25rem;font:1.05rem/1.55 system-ui,sans-serif;color:#1c1c1a;background:#fbfaf7;overflow-wrap:anywhere}
h1{font-size:1.6rem;line-height:1.25}dl{display:grid;grid-template-columns:auto 1fr;gap:.25rem 1rem}dd{margin:0;font-weight:600}
dt{overflow-wrap:normal}dt,small{color:#5c5a54}
#number{padding:1rem;border:1px solid #cfcbc0;border-radius:.75rem;font-size:2.4rem;font-weight:600;font-variant-numeric:tabular-nums;letter-spacing:.05em;text-align:center;user-select:all}
@media(prefers-color-scheme:dark){body{color:#eceae4;background:#191917}dt,small{color:#b3b0a7}#number{border-color:#4a4842}}`

/** The secret outlasts a reload, because a phone may unload the page while the user is in VIVIM. */
const script = `let secret = crypto.randomUUID()
try {
  secret = sessionStorage.oauthSecret ??= secret
} catch {}
function show(answer) {
  for (const part of document.querySelectorAll('section')) part.hidden = part.id !== answer.state
  for (const id of ['name', 'host', 'number', 'error_description']) {
    const element = document.getElementById(id)
    if (element.textContent !== (answer[id] ?? '')) element.textContent = answer[id] ?? ''
  }
}
async function ask() {
  const body = new URLSearchParams({ secret, query: location.search.slice(1) })
  const answer = await fetch('${oauthPaths.progress.url}', { method: 'POST', body, signal: AbortSignal.timeout(15000) })
    .then((response) => (response.status === 404 ? { state: 'closed' } : response.json()))
    .catch(() => ({}))
  if (answer.redirect) return location.replace(answer.redirect)
  if (answer.error) return show({ ...answer, state: 'failed' })
  show(answer.state ? answer : { state: 'away' })
  if (answer.state !== 'done') setTimeout(ask, answer.state === 'waiting' ? 1500 : 4000)
}
ask()`

const source = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`

export const pageHeaders = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': [
    "default-src 'none'",
    `style-src ${source(style)}`,
    `script-src ${source(script)}`,
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; '),
  // An app that opens this page in a popup needs its link to that window afterwards.
  'cross-origin-opener-policy': 'unsafe-none',
  'x-robots-tag': 'noindex, nofollow',
} as const

const isLanguage = (code: string): code is keyof typeof pageMessages => Object.hasOwn(pageMessages, code)

export function pageFor(acceptLanguage = ''): string {
  const asked = acceptLanguage.split(',', 20).map((one) => one.trim().slice(0, 2).toLowerCase())
  const language = asked.find(isLanguage) ?? 'en'
  const words = pageMessages[language]
  return `<!doctype html><html lang="${language}" dir="${language === 'ar' ? 'rtl' : 'ltr'}"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><title>${words.title}</title><style>${style}</style></head><body>
<main aria-live="polite"><h1>${words.title}</h1><noscript><p>${words.noScript}</p></noscript>
<section id="waiting" hidden><p>${words.enter}</p><p id="number" dir="ltr"></p>
<dl><dt>${words.name}</dt><dd><bdi id="name"></bdi></dd><dt>${words.host}</dt><dd><bdi id="host" dir="ltr"></bdi></dd></dl>
<p><small>${words.note}</small></p></section>
<section id="closed" hidden><p>${words.closed}</p></section>
<section id="away" hidden><p>${words.away}</p></section>
<section id="done" hidden><p>${words.done}</p></section>
<section id="failed" hidden><p>${words.failed}</p><p lang="en" dir="ltr"><small id="error_description"></small></p></section>
</main><script>${script}</script></body></html>`
}
