/** Pure helpers of the feed. */
import { didPattern } from '../../contract/ids.ts'
import type { ProjectLink, StoredPost } from '../../contract/social/post.ts'
import { hashtagsIn, mentionsIn } from '../../contract/social/post-text.ts'

export const isExpired = ({ expires }: StoredPost, now: number): boolean => expires !== undefined && expires <= now
/** A post has its circle by its encryption, so a claim that comes any other way counts for nothing. */
export const isOfProject = (post: StoredPost, { circle, hashes }: ProjectLink): boolean =>
  post.circle?.id === circle && (post.projects ?? []).some((hash) => hashes.includes(hash))
export const tagsOf = ({ content }: StoredPost): string[] => hashtagsIn(content.comment ?? '')
/** A conversation, or a post with a topic. A view limit hides which it is. */
export const belongsInLibrary = (post: StoredPost): boolean =>
  Boolean(post.limited || post.extent?.units || post.content.units.length || tagsOf(post).length)
/** A line for notifications. A content warning takes the place of the content. */
export const summaryOf = ({ content }: StoredPost): string => content.warning || content.title || content.comment || ''
export const refOf = ({ id, author, key }: { id: string; author: string; key: string }) =>
  didPattern.test(author) ? { id, author } : { id, author, url: key }

/** A name without a host is ambiguous, so it counts only within a private audience. */
export const mentionsHandle = (text: string, handle: string, isPublic: boolean): boolean =>
  mentionsIn(text).some((name) => (name.includes('@') ? name === handle : !isPublic && name === handle.split('@')[0]))

/** The group that must get the replies and likes of a public Fediverse post, because it alone passes them on to its members. */
export const groupOf = (post: StoredPost | undefined): string | undefined =>
  post?.audience === 'public' && !didPattern.test(post.author) ? post.group : undefined

/** A quote repeats the text of its post, so it is closed with it. */
export const isClosed = ({ id, content }: StoredPost, closed: ReadonlySet<string>): boolean =>
  closed.has(id) || closed.has(content.quote?.id ?? '')
