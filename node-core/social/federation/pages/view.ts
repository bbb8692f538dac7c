/** The input of the public pages and feeds. Rendering is a pure function of these values. */
import type { Highlight, PostExtent, PostUnit } from '../../../contract/social/post.ts'

export interface AuthorView {
  readonly name: string
  /** `handle@host`. */
  readonly address: string
  readonly url?: string | undefined
  readonly avatar?: string | undefined
}
export interface ProfileView extends AuthorView {
  readonly url: string
  readonly actor: string
  readonly atom: string
  readonly bio: string
}
export interface FileView {
  readonly url: string
  readonly name: string
  readonly mediaType: string
  readonly alt: string
}
export interface TurnView {
  readonly prompt: boolean
  readonly label: string
  readonly markdown: string
}
export interface PostView {
  /** The permanent ActivityPub id. */
  readonly id: string
  readonly url: string
  readonly title: string
  readonly comment: string
  readonly warning: string
  readonly model?: string | undefined
  readonly units: readonly PostUnit[]
  readonly truncated?: boolean | undefined
  readonly highlight?: Highlight | undefined
  readonly extent?: PostExtent | undefined
  readonly stepsNotShared?: number | undefined
  readonly files: readonly FileView[]
  readonly published: number
  readonly updated?: number | undefined
  /** The URL of the post that this one answers or quotes. */
  readonly inReplyTo?: string | undefined
  readonly quote?: string | undefined
}
export interface ReplyView {
  readonly author: AuthorView
  readonly text: string
  readonly published: number
}
export interface ThreadView {
  readonly likes: number
  readonly reshares: number
  readonly replies: readonly ReplyView[]
}
export interface TimelineView {
  readonly posts: readonly { readonly author: ProfileView; readonly post: PostView }[]
  /** The URL of the next page. */
  readonly older?: string | undefined
}
