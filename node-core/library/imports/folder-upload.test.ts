import { describe, expect, it } from 'vitest'
import { isVivimError } from '../../contract/errors.ts'
import { archiveOf } from '../export/archive.ts'
import { folderEntries } from './folder-upload.ts'
import { memoryAccess } from './reading/access.ts'
import { openZip } from './reading/archives/zip.ts'
import { defaultLimits } from './reading/limits.ts'

async function* filesOf(...given: (string | [string, string])[]) {
  for (const one of given) {
    const [name, text] = typeof one === 'string' ? [one, `in ${one}`] : one
    yield {
      name,
      bytes: (async function* () {
        yield Buffer.from(text)
      })(),
    }
  }
}
async function packed(files: AsyncIterable<{ name: string; bytes: AsyncIterable<Uint8Array> }>, limits = defaultLimits) {
  const pieces = await Array.fromAsync(archiveOf(folderEntries('chosen', files, limits)))
  const found: Record<string, string> = {}
  for (const file of await openZip(memoryAccess(Buffer.concat(pieces)), 'chosen'))
    found[file.path] = Buffer.from(await file.bytes(1e6)).toString()
  return found
}

describe('a folder uploaded file by file', () => {
  it('is packed into an archive with each file’s original path and content', async () => {
    const names = ['projects/-home-me/a.jsonl', 'projects/-home-me/b.jsonl', 'projects/ü/日本.jsonl']
    expect(await packed(filesOf(...names, ['projects/empty', '']))).toEqual({
      ...Object.fromEntries(names.map((name) => [name, `in ${name}`])),
      'projects/empty': '',
    })
  })

  it('is packed without hidden files such as .DS_Store, but with the files of app folders such as .claude and .codex', async () => {
    const kept = ['.lmstudio/a.json', '.claude/.deep/b.jsonl', 'home/.codex/c.jsonl', 'd.json']
    const names = [...kept, '.lmstudio/.hidden/e.json', '.dotted', 'home/.ssh/id', 'home/.DS_Store', '__MACOSX/f']
    expect(Object.keys(await packed(filesOf(...names)))).toEqual(kept)
  })

  it.each(['../a', 'a/../../b', '/etc/passwd', 'C:\\a', 'a\\b', 'a\0b', '', 'a/', '.'])(
    'fails with import-unsafe-name for the file name %j',
    async (name) => {
      await expect(packed(filesOf('fine', name))).rejects.toSatisfy((error) => isVivimError(error, 'import-unsafe-name'))
    },
  )

  it('is rejected when two files have the same path, or when there are too many files or none', async () => {
    await expect(packed(filesOf('a/b', 'a//./b'))).rejects.toSatisfy((error) => isVivimError(error, 'import-unsafe-name'))
    await expect(packed(filesOf('a', 'b', 'c'), { ...defaultLimits, entries: 2 })).rejects.toSatisfy((error) =>
      isVivimError(error, 'import-bomb'),
    )
    await expect(packed(filesOf())).rejects.toSatisfy((error) => isVivimError(error, 'import-empty'))
  })
})
