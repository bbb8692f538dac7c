/** Formats numbers, times and untrusted text for the terminal. */

/** `12,345`, for a whole number. The first `toLocaleString` would add 25 ms to every command. */
export const number = (value: number): string => String(value).replaceAll(/\B(?=(\d{3})+$)/g, ',')

/** `1 conversation`, `12 conversations` */
export const pluralize = (value: number, one: string, several = `${one}s`): string =>
  `${number(value)} ${value === 1 ? one : several}`

/** `3.4 MB`, in powers of 1,000. */
export function bytes(value: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB', 'TB']
  let unit = 0
  let left = value
  while (left >= 999.5 && unit < units.length - 1) {
    left /= 1000
    unit += 1
  }
  return `${unit > 0 && left < 9.95 ? left.toFixed(1) : number(Math.round(left))} ${units[unit]}`
}

/** Formats seconds as `8 s`, `2 min 5 s` or `3 h 12 min`. */
export function duration(seconds: number): string {
  if (seconds < 10) return `${seconds.toFixed(1).replace(/\.0$/, '')} s`
  const whole = Math.round(seconds)
  if (whole < 60) return `${whole} s`
  const minutes = Math.floor(whole / 60)
  if (minutes < 60) return `${minutes} min${whole % 60 ? ` ${whole % 60} s` : ''}`
  return `${Math.floor(minutes / 60)} h${minutes % 60 ? ` ${minutes % 60} min` : ''}`
}

/** Formats epoch milliseconds as `2024-03-01 17:05` in local time. */
export function formatDateTime(time: number): string {
  const date = new Date(time)
  return `${day(time)} ${two(date.getHours())}:${two(date.getMinutes())}`
}
/** Formats epoch milliseconds as `2024-03-01` in local time. */
export function day(time: number): string {
  const date = new Date(time)
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`
}
const two = (value: number): string => String(value).padStart(2, '0')

/** Bidirectional embeddings, overrides and isolates, which can reorder the text around them. */
export const bidiControls = /[\u202a-\u202e\u2066-\u2069]/g

/**
 * Replaces control characters with visible symbols, so untrusted text cannot move the cursor, hide output or inject input.
 * Keeps newlines and tabs, and removes {@link bidiControls}.
 */
export const escapeControls = (text: string): string =>
  text
    .replaceAll(bidiControls, '')
    .replaceAll('\r\n', '\n')
    .replaceAll(/\p{Cc}/gu, (c) =>
      c === '\n' || c === '\t' ? c : c < ' ' ? String.fromCharCode(0x2400 + c.charCodeAt(0)) : '\ufffd',
    )

/** Like {@link escapeControls}, but collapses the text to one line. */
export const oneLine = (text: string): string => escapeControls(text.replaceAll(/\s+/g, ' ').trim())

/** Truncates to `length` characters, including the ellipsis. */
export function truncate(text: string, length: number): string {
  const characters = [...text]
  return characters.length <= length
    ? text
    : `${characters
        .slice(0, length - 1)
        .join('')
        .trimEnd()}…`
}
