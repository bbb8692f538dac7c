/** Writes Markdown files on a worker thread, because parsing would delay the node's other work. */
import { ignoreErrors, VivimError } from '../contract/errors.ts'
import type { Block } from '../text/markdown-nodes.ts'
import { createJobWorker } from '../util/job-worker.ts'
import { startThread } from '../util/runners.ts'
import type { MarkdownJob, WrittenMarkdown } from './markdown-thread.ts'

const entry = new URL(import.meta.url.endsWith('.ts') ? './markdown-thread.ts' : './markdown-thread.js', import.meta.url)
/** Crafted Markdown takes superlinear time. After this long, a job's texts are written as code blocks instead. */
const TIME_LIMIT_MS = 20_000
/** A job is sent once its texts have this many characters, or it has this many blocks. */
const JOB = { characters: 100_000, blocks: 500 } as const

const worker = createJobWorker<MarkdownJob, WrittenMarkdown>(
  () => startThread('markdown', entry),
  (cause) => new VivimError('internal', undefined, { cause }),
)

function sizeOf(block: Block): number {
  if (block.type === 'written') return block.pieces.reduce((sum, piece) => sum + piece.length, 0)
  if (block.type === 'blockquote') return block.children.reduce((sum, child) => sum + sizeOf(child), 0)
  return block.type === 'code' ? block.value.length : 0
}

/** Streams a file. A job holds whole sections, such as messages, so none may begin with a list. Error: `too-many-requests`. */
export async function* markdownFile(sections: AsyncIterable<Block[]> | Iterable<Block[]>): AsyncGenerator<string> {
  let [blocks, characters, footnotes, between] = [[] as Block[], 0, 0, '']
  async function write(): Promise<string> {
    const job = { blocks, footnotes }
    const done =
      (await worker.run(job, TIME_LIMIT_MS).catch(ignoreErrors('internal'))) ?? (await worker.run({ ...job, unparsed: true }))
    const text = between + done.text
    ;[blocks, characters, footnotes, between] = [[], 0, done.footnotes, '\n']
    return text
  }
  for await (const section of sections) {
    blocks = blocks.concat(section)
    for (const block of section) characters += sizeOf(block)
    if (characters >= JOB.characters || blocks.length >= JOB.blocks) yield await write()
  }
  if (blocks.length > 0) yield await write()
}
