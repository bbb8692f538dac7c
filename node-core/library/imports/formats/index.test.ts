import { describe, expect, it } from 'vitest'
import { makeExport, sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { VivimError } from '../../../contract/errors.ts'
import { descriptors, detectFormat, formats } from './index.ts'

describe('detectFormat', () => {
  it.each([
    'chatgpt',
    'chatgpt-sharded',
    'chatgpt-json',
    'chatgpt-nested',
    'claude',
    'claude-parts',
    'gemini',
    'gemini-html',
    'deepseek',
  ])('identifies the AI service that an export came from, for a generated export in the format %s', async (name) => {
    const { source, truth } = await makeExport(name, { seed: 4, conversations: 3 })
    expect((await detectFormat(source)).source).toBe(truth.format)
  })
  it.each([
    [{ 'a.json': [] }],
    [{ 'a.txt': 'hello' }],
    [{ 'a.bin': new Uint8Array([0, 1, 2]) }],
    [{ 'holiday.json': [{ title: 'x', chat: 'y', text: '"mapping":{' }] }],
  ])('throws import-unknown-format for files that are not a chat export, given as %j', async (files) => {
    await expect(detectFormat(sourceOf(files))).rejects.toMatchObject({ code: 'import-unknown-format' })
  })
  it('throws import-empty when given no files', async () => {
    await expect(detectFormat(sourceOf({}))).rejects.toBeInstanceOf(VivimError)
    await expect(detectFormat(sourceOf({}))).rejects.toMatchObject({ code: 'import-empty' })
  })
  it('has no two formats with the same name in its list of formats', () =>
    expect(new Set(formats.map(({ name }) => name)).size).toBe(formats.length))
})

describe('the registry of sources', () => {
  const facts = descriptors.map(({ formats: _, work: _work, ...rest }) => rest).sort((a, b) => a.number - b.number)

  it('keeps the numbers that released stores refer to', () => {
    const released =
      `vivim chatgpt claude gemini claude-code codex openwebui librechat deepseek grok copilot lechat lmstudio jan qwen-code
      gemini-cli ai-studio cursor github-copilot opencode aider sillytavern perplexity transcript pi antigravity cline goose zed qwen`.split(
        /\s+/,
      )
    expect(facts.map(({ source }) => source).slice(0, released.length)).toEqual(released)
    expect(facts.map(({ number }) => number)).toEqual([...facts.keys()])
  })

  it('has a current copy in the contract', async () => {
    const lines = [
      '/** Generated from the descriptors by `npm test -- node-core/library/imports/formats/index.test.ts -u`. Do not edit. */',
      '',
      '// biome-ignore format: generated',
      'export const sourceTable = [',
      ...facts.map((one) => `  ${JSON.stringify(one)},`),
      '] as const',
      '',
    ]
    await expect(lines.join('\n')).toMatchFileSnapshot('../../../contract/library/source-table.ts')
  })
})
