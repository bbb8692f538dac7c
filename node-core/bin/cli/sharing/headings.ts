/** The headings of `vivim share`. */

import { MAX_PARTS, type PartHeading, type ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { NodeClient } from '../../client/client.ts'
import { pluralize } from '../format.ts'
import type { ShareValues } from './options.ts'

/** One heading for each part of `source`. Without parts, each item becomes a part. Undefined if the options ask for no headings. */
export async function headingsOf(
  node: NodeClient,
  values: ShareValues,
  { items = [], headings }: ShareSource,
  signal: AbortSignal,
): Promise<PartHeading[] | undefined> {
  const [texts, suggests] = [values.heading, values['suggest-headings']]
  if (texts.length === 0 && !suggests) return undefined
  if (texts.length > 0 && suggests) throw new VivimError('bad-request', 'Give either --heading or --suggest-headings.')
  const parts = headings?.length ? headings.map((heading) => heading.items) : items.map((item) => [item])
  if (parts.length > MAX_PARTS) throw new VivimError('too-large', `A share can have ${MAX_PARTS} parts.`)
  if (!suggests) {
    if (texts.length !== parts.length)
      throw new VivimError('bad-request', `Give one --heading for each part. The share has ${pluralize(parts.length, 'part')}.`)
    return parts.map((own, index) => ({ items: own, text: texts[index] ?? '' }))
  }
  const described = await node.call('shares.describe-parts', { items: parts.flatMap((own) => own.slice(0, 1)) }, signal)
  return parts.map((own) => {
    const found = described.items.find(({ item }) => item === own[0])
    return { items: own, text: found?.heading ?? '', from: found?.from }
  })
}
