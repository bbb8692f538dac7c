/** Counts each token's uploads against its limits. The counts start again with the node. */
import { DAY, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { uploadLimits } from '../../contract/library/uploads.ts'
import type { Clock } from '../../ports/clock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'

const inMiB = (bytes: number): string => `${(bytes / 2 ** 20).toLocaleString('en')} MiB`
const tooMany = (limit: string, waitMs: number): VivimError =>
  new VivimError('too-many-requests', `A token can upload ${limit}. Try again in ${Math.ceil(waitMs / MINUTE)} min.`)

export interface Admitted {
  /** Counts bytes as they arrive. Error: `too-large`. */
  received(bytes: number): void
  /** Call it once. `unpacked` is the upload's size after unpacking, if that is known. */
  end(unpacked?: number): void
}

/** Returns a function that admits one upload. Errors: `too-many-requests`, and `too-large` for its declared size. */
export function createUploadLimits(clock: Pick<Clock, 'now'>): (token: string, size: number | undefined) => Admitted {
  const mayUpload = createRateLimiter(clock, uploadLimits.perHour)
  const used = new Map<string, { since: number; bytes: number; active: number }>()
  function assertFits(bytes: number): void {
    if (bytes > uploadLimits.bytes)
      throw new VivimError('too-large', `An upload can have ${inMiB(uploadLimits.bytes)}, counted unpacked.`)
  }

  return (token, size = 0) => {
    const now = clock.now()
    for (const [id, { since, active }] of used) if (active === 0 && Math.abs(now - since) >= DAY) used.delete(id)
    const use = used.getOrInsert(token, { since: now, bytes: 0, active: 0 })
    if (Math.abs(now - use.since) >= DAY) Object.assign(use, { since: now, bytes: 0 })
    assertFits(size)
    if (use.active >= uploadLimits.atOnce) throw tooMany(`${uploadLimits.atOnce} files at once`, MINUTE)
    if (use.bytes >= uploadLimits.bytesPerDay) throw tooMany(`${inMiB(uploadLimits.bytesPerDay)} a day`, use.since + DAY - now)
    if (!mayUpload(token)) throw tooMany(`${uploadLimits.perHour} times an hour`, mayUpload.remainingMs(token))
    use.active++
    let own = 0
    return {
      received(bytes) {
        own += bytes
        use.bytes += bytes
        assertFits(own)
      },
      end(unpacked = 0) {
        use.bytes += Math.max(0, unpacked - own)
        use.active--
      },
    }
  }
}
