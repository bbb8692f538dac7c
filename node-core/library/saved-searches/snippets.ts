/** Notes which snippets come from a token or an assistant that can also read. See `savedByReaders`. */
import type { ContextWith } from '../../base/feature.ts'
import type { snippets } from '../../contract/api/library/snippets.ts'
import { toBase32 } from '../../contract/ids.ts'
import { snippet } from '../../contract/library/snippet.ts'
import { type Call, type Handlers, isTokenOrAssistant } from '../../contract/method.ts'
import { conversationIdFor, statesOf } from '../conversations/index.ts'
import { savedByReaders } from '../projects/index.ts'

type Snippets = typeof snippets

export function withExemptSnippets(
  context: ContextWith<'accountOf' | 'keysOf' | 'random' | 'reader' | 'records'>,
  earlier: Handlers<Snippets>,
): Handlers<Snippets> {
  /** Returns the snippet's key. The record goes first, so that the snippet is never seen without it. */
  async function noted(given: string | undefined, call: Call<Snippets[keyof Snippets]>): Promise<string | undefined> {
    if (!(await isTokenOrAssistant(call))) return given
    const key = given ?? toBase32(context.random(16))
    const id = toBase32(conversationIdFor(call.account, snippet.source, `${snippet.beginning}${key}`))
    // The key of someone else's snippet must not exempt that one.
    if ((await statesOf(context, context.accountOf(call.account).id, [id])).size === 0)
      await context.records(call.account).update((batch) => batch.put(savedByReaders, id, 'conversation'))
    return key
  }
  return {
    'library.capture': async (input, call) => earlier['library.capture']({ ...input, key: await noted(input.key, call) }, call),
    'library.save-retold': async (input, call) =>
      earlier['library.save-retold']({ ...input, key: await noted(input.key, call) }, call),
  }
}
