// @ts-check
// The site's pages. They are written in English. Outside the manual, site.js changes to the visitor's language and system.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { downloads } from '../package/product.mjs'

/** @typedef {{ version: string, repository: string | undefined }} Release */

/** @type {Record<string, Record<string, string>>} */
const messages = JSON.parse(readFileSync(join(import.meta.dirname, 'messages.json'), 'utf8'))
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'"

const escaped = (/** @type {string} */ text) => text.replaceAll(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`)

/**
 * An element that holds one message.
 * @param {string} tag
 * @param {string} id
 */
function say(tag, id, attributes = '') {
  const english = messages['en']?.[id]
  if (!english) throw new Error(`The site has no message “${id}”.`)
  return `<${tag} data-text="${id}"${attributes && ` ${attributes}`}>${escaped(english)}</${tag}>`
}

/** @param {Release} release */
function getting({ version, repository }) {
  const source = `${say('p', 'source.steps')}<pre dir="ltr"><code>npm start</code></pre>`
  const phone = say('p', 'phone', 'id="phone" class="notice" hidden')
  if (!repository) return `${phone}${say('p', 'source.ask')}${source}`
  const systems = Object.entries(downloads(version)).map(([system, { name, files }]) => {
    const links = files.map(({ file, label }, index) => {
      const href = `href="${escaped(`${repository}/releases/download/v${version}/${file}`)}"`
      return index === 0
        ? `<a class="button" ${href}>${say('span', 'download')} <bdi>${label}</bdi></a>`
        : `<a ${href}><bdi>${label}</bdi></a>`
    })
    return `<details data-system="${system}"><summary>${name}</summary><p class="row">${links.join('\n')}</p>
${say('p', `${system}.install`)}${system === 'linux' ? '' : say('p', `${system}.warning`)}</details>`
  })
  return `${phone}<div id="systems">${systems.join('\n')}
<details>${say('summary', 'source')}<p>${say('a', 'source.get', `href="${escaped(repository)}"`)}</p>${source}</details></div>
<p class="soft">VIVIM ${version} · ${say('a', 'checksums', `href="${escaped(`${repository}/releases/tag/v${version}`)}"`)}</p>`
}

/** @param {{ base: string, head: string, body: string }} page */
const frame = ({ base, head, body }) => `<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="referrer" content="no-referrer">
<meta name="color-scheme" content="light dark">
<meta name="description" content="${escaped(messages['en']?.['about'] ?? '')}">
<link rel="icon" href="${base}icon.svg"><link rel="stylesheet" href="${base}site.css">
${head}</head>
<body><header><a href="${base}"><img src="${base}icon.svg" alt="" width="32" height="32">VIVIM</a>
${say('a', 'guide', `href="${base}guide/"`)}</header>
<main>${body}</main>
<footer>${say('p', 'privacy', 'class="soft"')}</footer></body></html>
`

/** @param {{ base: string, title: string, head?: string, body: string }} page */
const page = ({ base, title, head = '', body }) =>
  frame({
    base,
    body,
    head: `${head}${say('title', title)}
<script type="application/json" id="messages">${JSON.stringify(messages).replaceAll('<', '\\u003c')}</script>
<script type="module" src="${base}site.js"></script>`,
  })

/** @type {(title: string, body: string) => string} */
export const manualPage = (title, body) => frame({ base: '../', head: `<title>${escaped(title)} · VIVIM</title>`, body })

/** @param {Release} release */
export const homePage = (release) =>
  page({
    base: './',
    title: 'title',
    body: `${say('h1', 'title')}${say('p', 'about', 'class="lead"')}
<ul>${['keep', 'share', 'own'].map((id) => say('li', `feature.${id}`)).join('')}</ul>
${say('h2', 'get')}${getting(release)}
<img class="picture" src="post.png" alt="">`,
  })

/** @param {Release} release */
export const invitePage = (release) =>
  page({
    base: '../',
    title: 'invite.title',
    head: '<meta name="robots" content="noindex">\n',
    body: `${say('h1', 'invite.title', 'id="invitation"')}${say('p', 'about', 'class="lead"')}
<p id="problem" class="notice" role="alert" hidden></p>
<noscript>${say('p', 'invite.no-script', 'class="notice"')}</noscript>
<section>${say('h2', 'get')}${getting(release)}</section>
<section id="accept" hidden>${say('h2', 'invite.accept')}
<p class="row">${say('a', 'invite.open', 'id="open" class="button"')}${say('button', 'invite.copy', 'id="copy" type="button"')}
<span id="copied" role="status"></span></p>
${say('p', 'invite.paste')}
<label>${say('span', 'invite.label', 'class="soft"')}<textarea id="link" dir="ltr" rows="3" readonly></textarea></label>
${say('p', 'invite.trust', 'class="soft"')}</section>`,
  })
