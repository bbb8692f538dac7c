/** A post with the oldest pages of its replies. One query holds all pages, so that a reload replaces them together. */

import { useQuery } from '@tanstack/react-query'
import { createContext, useEffect, useState } from 'react'
import { feed } from '../../node-core/contract/api/social/feed.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import type { Call } from '../client.ts'
import { keyOf } from './api.ts'

export type Thread = Output<(typeof feed)['feed.thread']>

const FIRST_PAGE = 50
const LATER_PAGE = 200
const PULL_AFTER_MS = 300
const ID = /^[a-z2-7]{26}$/

const has = ({ post, replies }: Thread, id: string): boolean => id === post.id || replies.some((reply) => reply.id === id)

/**
 * Reads pages while `needsMore` is true. It always reads as far as the outcome and the replies to passages, because those
 * are shown outside the list.
 */
export async function readThread(
  call: Call,
  id: string,
  signal: AbortSignal,
  needsMore: (thread: Thread, pages: number) => boolean = () => false,
): Promise<Thread & { pages: number }> {
  let thread = await call(feed['feed.thread'], { id, stored: true, limit: FIRST_PAGE }, signal)
  let pages = 1
  for (; thread.next && (thread.hasNotableLater || needsMore(thread, pages)); pages++) {
    const page = await call(feed['feed.thread'], { id, cursor: thread.next, limit: LATER_PAGE }, signal)
    // An answer without `next` is the whole thread. A phone gives one when it is offline or has unsent actions.
    thread = page.next === undefined ? page : { ...page, replies: [...thread.replies, ...page.replies] }
  }
  return { ...thread, pages }
}

interface ThreadPaging {
  isFetching: boolean
  /** Reads one more page. */
  more(): void
  /** Reads as far as this reply. */
  include(reply: string): void
}
export const ThreadPagingContext = createContext<ThreadPaging | undefined>(undefined)

/**
 * Shows what is stored, and only then has the node ask the author for missing replies. Nothing is kept after leaving.
 * If `target` is the id of a reply, the thread is read as far as that reply.
 */
export function useThread(id: string, target: string): { data: Thread | undefined; error: Error | null; paging: ThreadPaging } {
  const { call } = useClient()
  // Not part of the key: the replies that are shown must stay while more are read, and if that fails.
  const [wanted] = useState(() => ({ pages: 1, ids: new Set(ID.test(target) ? [id, target] : [id]) }))
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: [...keyOf(feed['feed.thread']), 'pages', id],
    meta: { shows: feed['feed.thread'].shows },
    gcTime: 0,
    async queryFn({ signal }) {
      const needsMore = (thread: Thread, pages: number): boolean =>
        pages < wanted.pages || thread.replies.length === 0 || [...wanted.ids].some((one) => !has(thread, one))
      const thread = await readThread(call, id, signal, needsMore)
      wanted.pages = Math.max(wanted.pages, thread.pages)
      return thread
    },
  })
  const [included, include] = useState('')
  const lacking = data?.next && [target, included].find((one) => ID.test(one) && !has(data, one))
  useEffect(() => {
    if (!lacking) return
    wanted.ids.add(lacking)
    void refetch()
  }, [lacking, wanted, refetch])
  function more(): void {
    wanted.pages = (data?.pages ?? 0) + 1
    void refetch()
  }

  const isRemote = data?.post.own === false
  useEffect(() => {
    if (!isRemote) return
    const timer = setTimeout(() => call(feed['feed.thread'], { id, limit: 1 }).catch(() => {}), PULL_AFTER_MS)
    return () => clearTimeout(timer)
  }, [call, id, isRemote])
  return { data, error, paging: { isFetching, more, include } }
}

/** Counts the replies on later pages too. */
export const replyCount = ({ post, replies, next }: Thread): number =>
  next ? Math.max(post.replies, replies.length) : replies.length
