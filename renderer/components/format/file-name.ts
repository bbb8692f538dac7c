/** Maximum name length, excluding the extension. */
const longest = 80

/** Converts a title to a portable file name. The start of `id` tells equal titles apart. */
export function fileName(title: string, ending: string, id?: string): string {
  const name = title
    .replace(/[\p{Cc}\p{Cf}<>:"/\\|?*#^[\]]+/gu, ' ')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, longest)
    .replace(/[\ud800-\udbff]$/, '')
    .replace(/^\.+|[. ]+$/g, '')
  return `${name || 'conversation'}${id ? ` ${id.slice(0, 10)}` : ''}.${ending}`
}
