/**
 * The fields of a post that signatures cover. Every release must compute the same digest from the fields that it knows, so these
 * lists are frozen: never add to them or reorder them. New content belongs in the package, whose hash is signed and whose bytes are
 * passed on unchanged.
 */
import type { PostContent, StoredPost } from '../../../contract/social/post.ts'

const words = (text: string): readonly string[] => text.split(' ')

export const signedFields = {
  post: words(
    'key published updated expires content truncated limited unlisted followersOnly mentions url package needsApproval group',
  ),
  package: words('blob size key'),
  content: words('title comment warning model units stepsNotShared attachments quote'),
  unit: words('role kind text code language name title call error step first model attachment doubt'),
  attachment: words('kind name mime size alt origin url'),
  quote: words('id author text url'),
} as const

/** Each release reads an unknown value as the first in its list. So a value that is added later is signed as that first one. */
const roles = words('assistant user system tool')
const unitKinds = words(
  'prose heading list quote code table math image html reasoning tool-call tool-result artifact attachment unknown',
)
const fileKinds = words('file image audio video')
const known = (values: readonly string[], value: string): string | undefined => (values.includes(value) ? value : values[0])

const pick = (fields: readonly string[], value: object): object =>
  Object.fromEntries(fields.map((field) => [field, Reflect.get(value, field)]))

/** Absent fields are undefined, which JSON and `encodable` leave out. */
export const signedContent = (content: PostContent): object =>
  pick(signedFields.content, {
    ...content,
    units: content.units.map((unit) =>
      pick(signedFields.unit, { ...unit, role: known(roles, unit.role), kind: known(unitKinds, unit.kind) }),
    ),
    attachments: content.attachments.map((file) => pick(signedFields.attachment, { ...file, kind: known(fileKinds, file.kind) })),
    quote: content.quote && pick(signedFields.quote, content.quote),
  })

/** Leaves out `stepsNotShared`, which 0.1.0 drops. */
export const signedPost = (post: Pick<StoredPost, 'content' | 'package'>): object =>
  pick(signedFields.post, {
    ...post,
    content: signedContent({ ...post.content, stepsNotShared: undefined }),
    package: post.package && pick(signedFields.package, post.package),
  })
