/**
 * The methods that a hosted user may call. Everything else is for the operator, so a new resource is closed to hosted users
 * until it is listed here.
 */
import type { Method } from '../../contract/method.ts'

/** Resources whose account-scoped methods touch only the caller's own data. */
const ownResources: ReadonlySet<string> = new Set([
  ...['auth', 'sessions', 'links', 'devices', 'pairings', 'tokens', 'sync'],
  ...['conversations', 'messages', 'units', 'facets', 'library', 'tags', 'notes', 'search', 'blobs', 'export', 'events'],
  ...['profile', 'people', 'requests', 'reports', 'notifications', 'feed', 'circles', 'shares', 'posts', 'consents'],
  ...['chats', 'safety-numbers', 'calls', 'presence', 'activities', 'anonymous-posts'],
])

/** Single methods of resources that also manage the node, its network or its file system. */
const ownMethods: ReadonlySet<string> = new Set([
  ...['status.get', 'account.get', 'storage.get', 'retention.get', 'backups.get', 'assistant.activity'],
  ...['imports.upload', 'imports.upload-files', 'imports.list', 'imports.get', 'imports.report'],
  ...['imports.cancel', 'imports.resume', 'imports.undo', 'imports.events'],
  ...['delivery.invite', 'delivery.status', 'delivery.retry', 'delivery.set-home'],
  ...['nodes.list', 'nodes.sync', 'nodes.remove', 'network.status', 'network.peers'],
  ...['hosting.role', 'hosting.leave'],
])

export function userMayCall(name: string, method: Method, { invited }: { invited: boolean }): boolean {
  // This connects to any address, including private ones, so only accounts that the operator created may do it.
  if (name === 'nodes.add') return !invited
  if (method.callers === 'open' || ownMethods.has(name)) return true
  return method.scope !== 'node' && ownResources.has(name.slice(0, name.indexOf('.')))
}
