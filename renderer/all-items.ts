import type { z } from 'zod'
import type { Method, Output } from '../node-core/contract/method.ts'
import type { Call } from './client.ts'

export type ItemOf<M extends Method> = Output<M> extends { items: (infer Item)[] } ? Item : never

/** Yields every item of a `{items, next}` list. A page is requested when its first item is needed. */
export async function* allItems<M extends Method>(call: Call, method: M, input: z.input<M['input']>, signal: AbortSignal) {
  let cursor: string | null | undefined
  do {
    const page = (await call(method, cursor ? { ...input, cursor } : input, signal)) as {
      items: ItemOf<M>[]
      next: string | null
    }
    yield* page.items
    cursor = page.next
  } while (cursor)
}

/** Like `allItems`, as an array. */
export async function listAll<M extends Method>(...list: Parameters<typeof allItems<M>>): Promise<ItemOf<M>[]> {
  const items: ItemOf<M>[] = []
  for await (const item of allItems(...list)) items.push(item)
  return items
}
