/** One-line summaries of tool input. */

/** Fields to summarize, in priority order. */
const summaryFields = [
  'description',
  'command',
  'cmd',
  'query',
  'q',
  'file_path',
  'path',
  'url',
  'pattern',
  'title',
  'prompt',
  'code',
]

/** Summarizes tool input in up to 160 characters. Undefined if it has no text. */
export function summaryOf(input: unknown): string | undefined {
  if (typeof input === 'string') return firstLine(input)
  if (Array.isArray(input))
    return input.every((one) => typeof one === 'string') ? firstLine(input.join(' ')) : summaryOf(input[0])
  if (typeof input !== 'object' || input === null) return undefined
  const fields = new Map(Object.entries(input))
  for (const name of summaryFields) {
    const value: unknown = fields.get(name)
    const words = Array.isArray(value) ? value.filter((one) => typeof one === 'string').join(' ') : value
    if (typeof words === 'string' && words.trim()) return firstLine(words)
  }
  for (const value of fields.values()) if (typeof value === 'string' && value.trim()) return firstLine(value)
  return undefined
}

/** The first non-blank line, truncated to 160 characters. */
export function firstLine(text: string): string | undefined {
  const line = /\S[^\n]*/.exec(text.slice(0, 2000))?.[0].trim()
  return line && line.length > 160 ? `${line.slice(0, 160)} …` : line
}

/** Pretty-prints JSON and leaves strings unchanged. */
export const formatValue = (value: unknown): string =>
  typeof value === 'string' ? value : (JSON.stringify(value, undefined, 2) ?? '')
