interface Paging<Cursor> {
  cursor?: Cursor | undefined
  limit: number
}

/** Fills a page with the views of a list's items. An item without a view leaves no gap, so a page does not tell what is missing. */
export async function filteredPage<Stored, View, Cursor extends string>(
  { cursor, limit }: Paging<Cursor>,
  list: (paging: Paging<Cursor>) => Promise<{ items: Stored[]; next: string | null }>,
  viewOf: (stored: Stored) => View | undefined | Promise<View | undefined>,
): Promise<{ items: View[]; next: Cursor | null }> {
  const items: View[] = []
  let next = cursor
  do {
    const page = await list({ cursor: next, limit: limit - items.length })
    for (const view of await Promise.all(page.items.map(viewOf))) if (view !== undefined) items.push(view)
    next = (page.next as Cursor | null) ?? undefined
  } while (next && items.length < limit)
  return { items, next: next ?? null }
}
