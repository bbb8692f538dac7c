/** A conversation's date in lists. Services also raise `updated` when they rename or migrate a chat. */
export const lastMessageOf = (summary: { lastMessage?: number | undefined; updated: number | null }): number | null =>
  summary.lastMessage ?? summary.updated
