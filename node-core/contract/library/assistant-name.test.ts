import { expect, it } from 'vitest'
import { assistantName } from './assistant-name.ts'

it.each([
  ['text-davinci-002-render-sha', 'ChatGPT'],
  ['o3-mini', 'ChatGPT'],
  ['openai/gpt-4o', 'ChatGPT'],
  ['gpt-5.1-codex-max', 'Codex'],
  ['claude-opus-4-5-20251101', 'Claude'],
  ['us.anthropic.claude-sonnet-4-v1:0', 'Claude'],
  ['models/gemini-2.5-pro', 'Gemini'],
  ['Meta-Llama-3.1-8B-Instruct', 'Llama'],
  ['olmo-2', 'olmo-2'],
])('names the model %s as %s', (model, name) => expect(assistantName(model)).toBe(name))
