/** The last step before library content or a file leaves: a question on a terminal, and warnings for a script. */
import type { SharePreview } from '../../../contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Context } from '../context.ts'
import { oneLine } from '../format.ts'
import { previewLines, warningLines } from './preview.ts'

export const agrees = async ({ terminal, signal }: Pick<Context, 'terminal' | 'signal'>, question: string): Promise<boolean> =>
  /^y(es)?$/i.test((await terminal.ask(`${question} [y/N] `, signal)).trim())

/** Returns what to add to the request. Error: `cancelled`. */
export async function confirmContent(
  context: Context,
  preview: (more: ShareSource) => Promise<SharePreview>,
  { yes, question }: { yes: boolean; question: string },
): Promise<Pick<ShareSource, 'unchecked'> & { digest?: string }> {
  const { terminal } = context
  let shown = await preview({})
  if (yes || !terminal.interactive) {
    for (const line of warningLines(shown)) terminal.say(`Warning: ${line}`)
    return {}
  }
  const files = shown.files.filter(({ status, attachment }) => status === 'unchecked' && attachment !== undefined)
  const unchecked: NonNullable<ShareSource['unchecked']> = []
  for (const { unit, name } of files)
    if (await agrees(context, `The content of ${oneLine(name)} cannot be checked. Include it?`)) unchecked.push(unit)
  const more = unchecked.length < files.length ? { unchecked } : {}
  if (more.unchecked) shown = await preview(more)
  for (const line of previewLines(shown)) terminal.say(line)
  if (!(await agrees(context, question))) throw new VivimError('cancelled', 'Nothing was shared.')
  return { ...more, digest: shown.digest }
}
