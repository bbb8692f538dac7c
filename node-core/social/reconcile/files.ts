/** The topic of files whose post or chat message is here already. Their pieces travel as mailed replies, beside the answer. */
import { z } from 'zod'
import { type Delivery, encodedRequest } from '../../network/delivery/index.ts'
import type { FileSource, Topic } from './types.ts'

/** Delivery keeps about this many mailed pieces from one sender. */
const MAX_PIECES = 190

/** For each file, the requests for its missing pieces. */
const holdings = z.array(z.array(encodedRequest).min(1)).refine((files) => files.flat().length <= MAX_PIECES)

export const createFileTopic = (
  { repair }: Pick<Delivery, 'repair'>,
  sources: readonly FileSource[],
): Topic<z.output<typeof holdings>, never> => ({
  name: 'files',
  holdings,
  part: z.never(),
  nothing: [],
  async holds({ account, peer, help }) {
    const files: z.output<typeof holdings> = []
    let room = MAX_PIECES
    for (const source of sources)
      for (const { author, scope, pieces } of await source(account)) {
        const filesOf = help.find((one) => one.scope === scope)?.filesOf
        if (author !== peer && filesOf !== 'all' && filesOf !== author) continue
        const missing = await repair.missingPieces(account, peer, pieces)
        if (missing.length === 0 || missing.length > room) continue
        files.push(missing)
        room -= missing.length
      }
    return files
  },
  async *supply({ account, peer, isLive }, files) {
    for (const pieces of isLive ? [] : files) await repair.mailFile(account, peer, pieces)
    yield* []
  },
  async take() {},
})
