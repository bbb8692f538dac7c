/** The project's site: where people get VIVIM, and the page that invites link to. Its source is in resources/site. */

/** Replaced by the bundler. */
declare const VIVIM_SITE_URL: string | undefined

/** The address that this build was given, without a final slash. */
export const builtSiteUrl: string | undefined = (typeof VIVIM_SITE_URL === 'string' && VIVIM_SITE_URL) || undefined

/** Returns the address without a final slash, or undefined if a site cannot have it. Plain HTTP is for loopback only. */
export function parseSiteUrl(text: string): string | undefined {
  const url = URL.parse(text)
  if (!url || text.length > 200 || /[?#]/.test(text) || url.username || url.password) return undefined
  const isLoopback = url.protocol === 'http:' && ['127.0.0.1', 'localhost'].includes(url.hostname)
  return url.protocol === 'https:' || isLoopback ? url.href.replace(/\/+$/, '') : undefined
}

const MAX_ENCODED_NAME = 60

/**
 * Wraps a `vivim://invite/` link in the address of the site's invite page. The name and the link are in the fragment, which
 * browsers do not send. The link stays whole, so that every release finds it when the address is pasted.
 */
export function siteInviteLink(site: string, link: string, { name, handle }: { name?: string; handle: string }): string {
  // Chat programs and Markdown may end a link at the characters that `encodeURIComponent` leaves.
  const encoded = encodeURIComponent((name ?? '').toWellFormed()).replaceAll(
    /[!'()*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16)}`,
  )
  return `${site}/invite/#${encoded && encoded.length <= MAX_ENCODED_NAME ? encoded : handle}/${link}`
}
