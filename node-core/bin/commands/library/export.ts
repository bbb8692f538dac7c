/** `vivim export`: writes all or filtered conversations, or a circle's posts, to an unencrypted ZIP. */

import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { Writable } from 'node:stream'
import { writeFlushed } from '../../../adapters/durable-file.ts'
import { rename } from '../../../adapters/rename.ts'
import { api } from '../../../contract/api/index.ts'
import { describeLeftOut } from '../../../contract/api/social/post-exports.ts'
import { VivimError } from '../../../contract/errors.ts'
import { parseInput } from '../../../dispatch/dispatch.ts'
import { command } from '../../cli/arguments.ts'
import { knownDamage, leftOutWarning } from '../../cli/damage.ts'
import { filterOptions, filtersOf, nonEmptyLists } from '../../cli/filters.ts'
import { bytes } from '../../cli/format.ts'
import { refuseExisting } from '../../cli/new-file.ts'
import type { Progress } from '../../cli/progress.ts'
import { findCircle } from '../../cli/social.ts'
import { validators } from '../../cli/values/validators.ts'
import { warnOfWaitingChanges } from '../../cli/waiting-changes.ts'

const incompleteWarning =
  'This export leaves out the imported content that is still on your other computer. Export there, or keep both on until it is copied.'

export const exportCommand = command({
  name: 'export',
  summary: 'exports Markdown, JSON and attachments as a ZIP that can be imported again',
  words: 'FILE',
  least: 1,
  options: {
    ...filterOptions,
    'conversation': {
      type: 'string',
      multiple: true,
      most: 100,
      value: 'ID',
      takes: validators.conversation,
      summary: 'only this conversation',
    },
    'circle': {
      type: 'string',
      value: 'CIRCLE',
      takes: validators.name,
      summary: 'exports this circle’s posts instead, as Markdown',
    },
  },
  examples: [
    ['export everything.zip', 'the whole library'],
    ['export work.zip --project Work', 'only matching conversations'],
    ['export family.zip --circle Family', 'a circle’s posts with their replies'],
    ['export - | ssh server "cat > everything.zip"', 'into a pipe'],
  ],
  more: 'The file is not encrypted: anyone who has it can read it. For an encrypted copy, use “vivim backup”.',
  async run({ values, words: [file = ''], context }) {
    const { terminal, signal, connect } = context
    const input = parseInput(api['export.get'].input, {
      ...filtersOf(values),
      ...nonEmptyLists({ conversation: values.conversation }),
    })
    if (values.circle !== undefined && Object.values(input).some((value) => value !== undefined))
      throw new VivimError('bad-request', '--circle exports posts, so it cannot be combined with a choice of conversations.')
    const piped = file === '-'
    const path = resolve(file)
    if (piped && terminal.shown) throw new VivimError('bad-request', 'Cannot write a ZIP to a terminal; name a file.')
    if (!piped) await refuseExisting(path)
    await using node = await connect()
    const circle = values.circle === undefined ? undefined : await findCircle(node, values.circle, signal)
    const counts = circle === undefined ? undefined : await node.call('export.count-circle', { circle }, signal)
    const incomplete = !circle && (await node.call('status.get', {}, signal)).account.incomplete
    const download = await (circle
      ? node.download('export.circle', { circle }, signal)
      : node.download('export.get', input, signal))
    const progress = terminal.progress()
    try {
      const seen = counting(download.bytes, download.size, progress)
      const size = piped ? await toStream(seen, terminal.streams.output) : await toFile(seen, path)
      progress.end()
      if (incomplete) terminal.say(incompleteWarning)
      for (const line of counts ? describeLeftOut(counts.leftOut) : []) terminal.say(`Left out: ${line}.`)
      await warnOfWaitingChanges(context, node)
      const damage = await knownDamage(node, signal)
      if (damage) terminal.say(leftOutWarning('export', damage))
      if (piped) return 0
      terminal.report(
        { path, bytes: size, incomplete, damaged: damage?.items, ...counts },
        `Written: ${path} (${bytes(size)}). It is not encrypted; only you can read the file here.`,
      )
      return 0
    } finally {
      progress.end()
    }
  },
})

async function* counting(chunks: AsyncIterable<Uint8Array>, total: number | undefined, progress: Progress) {
  let done = 0
  for await (const chunk of chunks) {
    done += chunk.length
    progress.show({ stage: 'Exporting', done, total: total ?? null, detail: bytes(done) })
    yield chunk
  }
}

/** Writes the file atomically and returns its size in bytes. */
export async function toFile(chunks: AsyncIterable<Uint8Array>, path: string): Promise<number> {
  const part = `${path}.part`
  try {
    const size = await writeFlushed(part, chunks, 'w')
    await rename(part, path)
    return size
  } catch (error) {
    await rm(part, { force: true })
    if (error instanceof Error && 'syscall' in error && error.syscall === 'open')
      throw new VivimError('bad-request', `${path} cannot be written.`, { cause: error })
    throw error
  }
}

async function toStream(chunks: AsyncIterable<Uint8Array>, output: Writable): Promise<number> {
  let size = 0
  for await (const chunk of chunks) {
    size += chunk.length
    if (!output.write(chunk)) await once(output, 'drain')
  }
  return size
}
