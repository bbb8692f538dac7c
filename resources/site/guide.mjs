// @ts-check
// Publishes docs/guide as the site's guide/ folder.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, posix } from 'node:path'
import { micromark } from 'micromark'
import { gfm, gfmHtml } from 'micromark-extension-gfm'
import { root } from '../scripts/runtime.mjs'
import { guidePage } from './pages.mjs'

const SOURCE = 'docs/guide'

/** A heading's fragment, as GitHub makes it. */
export const anchorOf = (/** @type {string} */ heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-')

const htmlNameOf = (/** @type {string} */ link) => link.replace(/^README\.md/, 'index.md').replace('.md', '.html')
const withoutMarkup = (/** @type {string} */ html) => html.replaceAll(/<[^>]*>|&\w+;/g, '')

/**
 * Links that leave the guide lead to the repository. They become plain text if the build has none.
 * @param {string} folder
 * @param {import('./pages.mjs').Release} release
 */
export function writeGuide(folder, { repository, version }) {
  /** @type {(whole: string, href: string, label: string) => string} */
  function link(whole, href, label) {
    if (/^(https?:|#)/.test(href)) return whole
    if (!href.startsWith('../')) return `<a href="${htmlNameOf(href)}">${label}</a>`
    return repository ? `<a href="${repository}/blob/v${version}/${posix.join(SOURCE, href)}">${label}</a>` : label
  }
  /** @type {(whole: string, path: string) => string} */
  function picture(_, path) {
    copyFileSync(join(root, SOURCE, path), join(folder, basename(path)))
    return `<img class="picture" src="${basename(path)}"`
  }
  mkdirSync(folder, { recursive: true })
  for (const name of readdirSync(join(root, SOURCE)).filter((file) => file.endsWith('.md'))) {
    const markdown = readFileSync(join(root, SOURCE, name), 'utf8')
    const body = micromark(markdown, { extensions: [gfm()], htmlExtensions: [gfmHtml()] })
      .replaceAll(/<a href="([^"]*)">(.*?)<\/a>/gs, link)
      .replaceAll(/<img src="([^"]*)"/g, picture)
      .replaceAll(/<(h[23])>(.*)<\/\1>/g, (_, tag, text) => `<${tag} id="${anchorOf(withoutMarkup(text))}">${text}</${tag}>`)
    writeFileSync(join(folder, htmlNameOf(name)), guidePage(/^# (.*)/.exec(markdown)?.[1] ?? name, body))
  }
}
