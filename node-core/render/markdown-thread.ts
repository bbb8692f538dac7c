/** Answers each job with its Markdown. */
import type { Block } from '../text/markdown-nodes.ts'
import { answerJobs } from '../util/job-worker.ts'
import { writeMarkdown, writeUnparsed } from '../view/markdown/write.ts'

export interface MarkdownJob {
  blocks: readonly Block[]
  /** The number of footnotes in the file before these blocks. */
  footnotes: number
  unparsed?: boolean
}
export interface WrittenMarkdown {
  text: string
  footnotes: number
}

answerJobs(async ({ blocks, footnotes: count, unparsed }: MarkdownJob): Promise<WrittenMarkdown> => {
  const footnotes = { count }
  const text = unparsed ? writeUnparsed(blocks) : writeMarkdown(blocks, footnotes)
  return { text, footnotes: footnotes.count }
})
