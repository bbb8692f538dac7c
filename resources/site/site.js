// @ts-check
// Fits a page to the visitor's language and system, and reads the invite in its fragment. It sends nothing.

const MAX_NAME_LENGTH = 60
const CHECKSUM_BYTES = 3
const MAX_CARD_BYTES = 65_536
/** Where a one-time invite has its expiry, in minutes since 1970. */
const ONCE = { kind: 7, expiryAt: 78 }
const PREKEY = { mark: [2, 1, 33], markAt: 82, bytes: 32 }

const element = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id))
/** @type {Record<string, Record<string, string>>} */
const messages = JSON.parse(element('messages').textContent ?? '')
const language = navigator.languages.map((tag) => tag.slice(0, 2)).find((code) => code in messages) ?? 'en'
const text = (/** @type {string} */ id) => messages[language]?.[id] ?? id

function translate() {
  Object.assign(document.documentElement, { lang: language, dir: language === 'ar' ? 'rtl' : 'ltr' })
  for (const one of document.querySelectorAll('[data-text]')) one.textContent = text(one.getAttribute('data-text') ?? '')
}

function offerDownload() {
  const agent = navigator.userAgent
  // An iPad says that it is a Mac.
  const isPhone = /Android|iPhone|iPad/.test(agent) || (/Macintosh/.test(agent) && navigator.maxTouchPoints > 1)
  element('phone').hidden = !isPhone
  const system = /Windows/.test(agent) ? 'win32' : /Macintosh/.test(agent) ? 'darwin' : 'linux'
  const own = document.querySelector(`[data-system="${system}"]`)
  if (isPhone || !own) return
  own.setAttribute('open', '')
  element('systems').prepend(own)
}

/** @param {Uint8Array<ArrayBuffer>} bytes */
async function inflates(bytes) {
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw')).getReader()
  for (let size = 0; size <= MAX_CARD_BYTES;) {
    const { value } = await reader.read()
    if (!value) return true
    size += value.length
  }
  return false
}

/**
 * Finds damage before anyone installs the app for it. Only the app can tell whether an invite is genuine or used.
 * @param {string} payload
 * @returns {Promise<'damaged' | 'expired' | undefined>}
 */
async function problemOf(payload) {
  const bytes = Uint8Array.from(atob(payload.replaceAll('-', '+').replaceAll('_', '/')), (sign) => sign.charCodeAt(0))
  const [kind = 0, length = 0] = bytes
  // A short invite starts with the block type that DEFLATE reserves.
  if ((kind & 6) !== 6) return (await inflates(bytes)) ? undefined : 'damaged'
  const hasPrekey = kind === ONCE.kind && PREKEY.mark.every((byte, index) => bytes[PREKEY.markAt + index] === byte)
  const total = length + (hasPrekey ? PREKEY.bytes + CHECKSUM_BYTES : 0)
  if (bytes.length < total || length < 2 * CHECKSUM_BYTES) return 'damaged'
  const end = total - CHECKSUM_BYTES
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes.subarray(0, end)))
  if (!bytes.subarray(end, total).every((byte, index) => byte === digest[index])) return 'damaged'
  return kind === ONCE.kind && new DataView(bytes.buffer).getUint32(ONCE.expiryAt) * 60_000 < Date.now() ? 'expired' : undefined
}

/** Anyone can write a name into a link, so it is shortened and loses what could reorder or hide the text around it. */
function nameOf(/** @type {string} */ encoded) {
  const name = new URLSearchParams(`name=${encoded.replaceAll('&', '%26')}`).get('name') ?? ''
  return [...name.replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, '').trim()].slice(0, MAX_NAME_LENGTH).join('')
}

async function showInvite() {
  // Some mail and chat programs encode the link inside the fragment.
  const fragment = location.hash.slice(1).replace(/%2Fvivim%3A%2F%2Finvite%2F/i, '/vivim://invite/')
  const [, encodedName = '', link = '', payload = ''] = /^(.*?)\/(vivim:\/\/invite\/([\w-]+))/.exec(fragment) ?? []
  const problem = link ? await problemOf(payload).catch(() => 'damaged') : fragment ? 'damaged' : 'missing'
  const name = nameOf(encodedName)
  const [before = '', after = ''] = text('invite.from').split('{name}')
  if (name)
    element('invitation').replaceChildren(before, Object.assign(document.createElement('bdi'), { textContent: name }), after)
  Object.assign(element('problem'), { hidden: !problem, textContent: problem ? text(`invite.${problem}`) : '' })
  // The visitor's clock may be wrong, so the app has the last word on an expired invite.
  if (problem && problem !== 'expired') return
  element('accept').hidden = false
  element('open').setAttribute('href', link)
  const field = /** @type {HTMLTextAreaElement} */ (element('link'))
  field.value = link
  element('copy').addEventListener('click', async () => {
    field.select()
    const outcome = await navigator.clipboard.writeText(link).then(
      () => 'invite.copied',
      () => 'invite.not-copied',
    )
    element('copied').textContent = text(outcome)
  })
}

translate()
offerDownload()
if (document.getElementById('invitation')) {
  addEventListener('hashchange', () => location.reload())
  void showInvite()
}
