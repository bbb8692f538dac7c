/** The names by which people know the assistants behind model ids. */
const names: readonly (readonly [RegExp, string])[] = [
  [/\bcodex\b/, 'Codex'],
  [/^gpt-oss\b/, 'gpt-oss'],
  [/^(?:chatgpt|gpt-?\d|o\d\b|text-davinci)/, 'ChatGPT'],
  [/\bclaude\b/, 'Claude'],
  [/^(?:gemini|bard)\b/, 'Gemini'],
  [/^gemma/, 'Gemma'],
  [/^grok\b/, 'Grok'],
  [/^deepseek/, 'DeepSeek'],
  [/^qw(?:en|q)/, 'Qwen'],
  [/^kimi\b/, 'Kimi'],
  [/^(?:meta-)?llama/, 'Llama'],
  [/^(?:mistral|mixtral|ministral|magistral|codestral|devstral)/, 'Mistral'],
]

/** A model of an unknown family keeps its id. A provider's prefix, as in `openai/gpt-5`, does not count. */
export function assistantName(model: string): string {
  const id = model.slice(model.lastIndexOf('/') + 1).toLowerCase()
  return names.find(([pattern]) => pattern.test(id))?.[1] ?? model
}
