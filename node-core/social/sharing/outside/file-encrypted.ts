/**
 * Wraps a shared file in a page that asks for a passphrase. Browsers offer only PBKDF2 as a slow key derivation.
 *
 *     payload = salt (16) | nonce (12) | AES-256-GCM of the gzipped file | tag (16)
 *
 * The checksum only tells an altered file from a wrong passphrase.
 */
import { hash, pbkdf2 } from 'node:crypto'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { NONCE_BYTES, sealBox } from '../../../contract/social/share-package.ts'
import type { RandomBytes } from '../../../ports/clock.ts'
import { type PageLanguage, pageMessages } from '../../../render/language.ts'
import { escaped, fileHead } from './file-head.ts'

const ITERATIONS = 1_200_000

/** It precedes the payload, so that it still runs in a file that was cut short. */
const script = `
const form = document.querySelector('form'), note = form.querySelector('[role=status]'), button = form.querySelector('button')
const say = (name) => { note.textContent = form.dataset[name]; note.toggleAttribute('data-failed', name !== 'busy') }
const utf8 = (text) => new TextEncoder().encode(text)
async function unlock() {
  if (!crypto.subtle || !self.DecompressionStream) return say('unsupported')
  say('busy')
  const block = document.getElementById('payload'), text = block.textContent.trim()
  const sum = new Uint8Array(await crypto.subtle.digest('SHA-256', utf8(text)))
  if (btoa(String.fromCharCode(...sum)) !== block.dataset.checksum) return say('altered')
  const binary = atob(text), bytes = new Uint8Array(binary.length)
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at)
  const secret = await crypto.subtle.importKey('raw', utf8(form.querySelector('input').value.trim().normalize('NFKC')), 'PBKDF2', false, ['deriveKey'])
  const kdf = { name: 'PBKDF2', hash: 'SHA-256', salt: bytes.slice(0, 16), iterations: ${ITERATIONS} }
  const key = await crypto.subtle.deriveKey(kdf, secret, { name: 'AES-GCM', length: 256 }, false, ['decrypt'])
  const cipher = { name: 'AES-GCM', iv: bytes.slice(16, 28), additionalData: utf8('vivim/v1/share-file') }
  const packed = await crypto.subtle.decrypt(cipher, key, bytes.subarray(28)).catch(() => undefined)
  if (!packed) return say('wrong')
  const html = await new Response(new Response(packed).body.pipeThrough(new DecompressionStream('gzip'))).text()
  const page = new DOMParser().parseFromString(html, 'text/html'), copy = document.createElement('a')
  copy.href = URL.createObjectURL(new Blob([html], { type: 'application/octet-stream' }))
  copy.download = 'conversation.html'
  copy.textContent = form.dataset.copy
  page.querySelector('footer').append(copy)
  document.title = page.title
  document.body.replaceWith(page.body)
}
form.addEventListener('submit', (event) => {
  event.preventDefault()
  button.disabled = true
  unlock().catch(() => say('altered')).finally(() => { button.disabled = false })
})
note.textContent = ''
button.disabled = false
`

export async function encryptShareFile(
  file: string,
  passphrase: string,
  language: PageLanguage,
  random: RandomBytes,
): Promise<string> {
  const salt = random(16)
  const key = await promisify(pbkdf2)(passphrase.trim().normalize('NFKC'), salt, ITERATIONS, 32, 'sha256')
  const box = await sealBox(key, 'share-file', await promisify(gzip)(file), random(NONCE_BYTES))
  const payload = Buffer.concat([salt, box]).toString('base64')
  const messages = pageMessages[language]
  const text = (id: keyof typeof messages): string => escaped(messages[id])
  const notes = (['altered', 'busy', 'copy', 'unsupported', 'wrong'] as const).map(
    (name) => `data-${name}="${text(`content.locked.${name}`)}"`,
  )
  return `${fileHead(language, messages['content.locked.title'], script)}<div class="v-page"><header><span class="v-brand">VIVIM</span></header>
<main><form class="v-notice" ${notes.join(' ')}><h1>${text('content.locked.title')}</h1><p>${text('content.locked.text')}</p>
<label>${text('content.locked.passphrase')}<input type="password" autocomplete="off" required autofocus></label>
<button disabled>${text('content.locked.open')}</button><p role="status">${text('content.locked.script')}</p></form></main>
<footer><p>${text('content.page.about')}</p></footer></div>
<script>${script}</script>
<script type="application/octet-stream" id="payload" data-checksum="${hash('sha256', payload, 'base64')}">${payload}</script></body></html>
`
}
