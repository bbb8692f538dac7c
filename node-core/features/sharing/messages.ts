/** The messages that carry posts between accounts. */
import { z } from 'zod'
import { count } from '../../contract/api/fields.ts'
import { postKey, storedPost } from '../../contract/post.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { defineMessage } from '../../network/delivery/index.ts'

export const postIdOf = (author: string, key: string): string => scopedId('post', author, key)

/** The receiver takes the author from the verified sender, and derives the id from the author and `key`. */
export const wirePost = storedPost.omit({ id: true, author: true, circle: true })

/** A public post, or any post of a Fediverse account. */
export const postPublish = defineMessage('post.publish', wirePost)
/** A new revision for someone who was sent the post before. */
export const postUpdate = defineMessage('post.update', wirePost)
export const postDelete = defineMessage('post.delete', z.object({ key: postKey, revision: count }))
