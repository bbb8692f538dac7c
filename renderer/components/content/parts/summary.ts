/** One-line summaries of tool input. */

/** Fields to summarize, in priority order. */
const telling = ['description', 'command', 'cmd', 'query', 'q', 'file_path', 'path', 'url', 'pattern', 'title', 'prompt', 'code']

/** Summarizes tool input in up to 160 characters. Undefined if it has no text. */
export function summaryOf(input: unknown): string | undefined {
  if (typeof input === 'string') return inLine(input)
  if (Array.isArray(input)) return input.every((one) => typeof one === 'string') ? inLine(input.join(' ')) : summaryOf(input[0])
  if (typeof input !== 'object' || input === null) return undefined
  const fields = new Map(Object.entries(input))
  for (const name of telling) {
    const value: unknown = fields.get(name)
    const words = Array.isArray(value) ? value.filter((one) => typeof one === 'string').join(' ') : value
    if (typeof words === 'string' && words.trim()) return inLine(words)
  }
  for (const value of fields.values()) if (typeof value === 'string' && value.trim()) return inLine(value)
  return undefined
}

/** The first non-blank line, truncated to 160 characters. */
export function inLine(text: string): string | undefined {
  const line = /\S[^\n]*/.exec(text.slice(0, 2000))?.[0].trim()
  return line && line.length > 160 ? `${line.slice(0, 160)} …` : line
}

/** Pretty-prints JSON and leaves strings unchanged. */
export const readable = (value: unknown): string =>
  typeof value === 'string' ? value : (JSON.stringify(value, undefined, 2) ?? '')
