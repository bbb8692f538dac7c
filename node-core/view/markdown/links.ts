/** Link sanitizing. */

/** Allows only absolute http, https and mailto URLs. Rejects credentials, which can disguise the host. */
export function safeHref(address: string): string | undefined {
  if (!URL.canParse(address)) return undefined
  const url = new URL(address)
  if (url.protocol === 'mailto:') return url.href
  if (url.protocol !== 'https:' && url.protocol !== 'http:') return undefined
  return url.username || url.password ? undefined : url.href
}
