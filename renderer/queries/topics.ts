/** Which queries a change invalidates. A query's key starts with its resource, or with `social` and its resource. */
import type { QueryClient, QueryKey } from '@tanstack/react-query'
import type { RefreshTopic } from '../../node-core/contract/api/social/notifications.ts'
import { apiRoot, type Method } from '../../node-core/contract/method.ts'

const bookmarks = ['positions', 'stars', 'visits']
/** By the first part of a log event's type. */
const logTopics: Readonly<Record<string, readonly string[]>> = {
  library: ['conversations', 'units', 'facets', 'notes', 'tags', 'status', 'search', ...bookmarks],
  imports: ['imports', 'sources', 'conversations', 'facets', 'status', 'storage', 'search', ...bookmarks],
  social: ['social'],
  account: ['account', 'status'],
  device: ['account', 'devices'],
}
/** A social resource that is not listed here is reloaded for every one of these topics. */
const socialTopics: Readonly<Record<RefreshTopic, readonly string[]>> = {
  notifications: ['notifications', 'requests', 'consents'],
  people: ['people', 'profile', 'requests', 'reports', 'feed', 'notifications', 'chats', 'circles', 'problems'],
  feed: ['feed', 'retention'],
  circles: ['circles', 'problems'],
  shares: ['shares', 'followed-shares', 'feed'],
  consent: ['consents', 'shares'],
  messages: ['chats', 'safety-numbers'],
  network: ['network', 'mail', 'delivery', 'shares', 'problems'],
}
const listed = new Set(Object.values(socialTopics).flat())
const nodeResources = new Set([
  ...Object.values(logTopics).flat(),
  ...'agents assistant backups connectors first-run nodes pairings sessions tokens watched-folders'.split(' '),
])
/** The library's queries that show records: a conversation's project, and stars. */
const groupedKeys: readonly QueryKey[] = [['conversations', 'list'], ['conversations', 'one'], ['facets'], ['stars']]
/** An import emits many events per second, so log changes are collected for longer. */
const delaysMs = { log: 1000, social: 100 }
/** A social reload cancels the previous one, so it first waits up to this long. Otherwise a busy node's answers never show. */
const MAX_RELOAD_WAIT_MS = 3000

/** The start of the key of every query of `method`. */
export function keyOf({ http }: Method): QueryKey {
  const resource = http.split(`${apiRoot}/`)[1]?.split('/')[0] ?? ''
  return nodeResources.has(resource) ? [resource, http] : ['social', resource, http]
}

/** Returns a function that takes log event types and social topics, and invalidates their queries in batches. */
export function createInvalidator(queries: QueryClient, signal: AbortSignal): (topics: readonly string[]) => void {
  const batch = (milliseconds: number, invalidate: (resources: Set<string>) => unknown) => {
    let reloaded: Promise<unknown> | undefined
    let waiting: Set<string> | undefined
    return (resources: readonly string[]): void => {
      if (resources.length === 0) return
      if (!waiting) {
        const collected = new Set<string>()
        waiting = collected
        setTimeout(async () => {
          await reloaded
          waiting = undefined
          if (signal.aborted) return
          reloaded = Promise.race([invalidate(collected), new Promise((resolve) => setTimeout(resolve, MAX_RELOAD_WAIT_MS))])
        }, milliseconds)
      }
      for (const resource of resources) waiting.add(resource)
    }
  }
  const log = batch(delaysMs.log, (resources) => {
    for (const resource of resources) void queries.invalidateQueries({ queryKey: [resource] })
    if (resources.has('status') || resources.has('devices')) void queries.invalidateQueries({ queryKey: ['social', 'problems'] })
    // Projects follow from both the library and records.
    if (resources.has('facets')) void queries.invalidateQueries({ queryKey: ['social', 'projects'] })
  })
  // A conversation's project and Private are records, and the event does not say which record changed.
  const grouping = batch(delaysMs.log, () => {
    for (const queryKey of groupedKeys) void queries.invalidateQueries({ queryKey })
  })
  const social = batch(delaysMs.social, (resources) => {
    const isStale = (resource: string): boolean => resources.has(resource) || !listed.has(resource)
    return queries.invalidateQueries({ queryKey: ['social'], predicate: ({ queryKey }) => isStale(String(queryKey[1])) })
  })
  return (topics) => {
    for (const topic of topics) {
      if (topic === '*') log(Object.values(logTopics).flat())
      else if (Object.hasOwn(socialTopics, topic)) social(socialTopics[topic as RefreshTopic])
      else if (topic === 'social.recorded') grouping([topic])
      // The node announces the topics of a social log event itself.
      else if (!topic.startsWith('social.')) log(logTopics[topic.split('.')[0] ?? ''] ?? [])
    }
  }
}
