/** The render thread's input. */
import type { CardSource } from '../contract/social/card.ts'
import type { PageParts } from '../contract/social/page-parts.ts'
import type { BylineProps, FrameProps } from '../view/page.ts'
import type { PageLanguage } from './language.ts'

export interface PostBlock extends BylineProps, CardSource {
  /** The page's subject, or one of a list. */
  readonly kind: 'article' | 'card'
  /** The address to follow in order to reply. */
  readonly replyTo?: string | undefined
  /** The URL of each attachment. With null, the page only names it. */
  readonly files: readonly (string | null)[]
  readonly hashtags?: string | undefined
  /** Trusted HTML that ends a card. */
  readonly after?: string | undefined
}
export type Block = PostBlock | { readonly kind: 'html'; readonly html: string }

export interface HostOptions {
  readonly hasReplies: boolean
  /** Whether the upload holds the files that the page only names. */
  readonly hasFiles: boolean
  readonly invite?: string | undefined
}

export interface RenderJob extends Omit<FrameProps, 'children'> {
  readonly language: PageLanguage
  readonly blocks: readonly Block[]
  /** Shows text as written, without parsing Markdown or TeX. */
  readonly plain?: boolean
  /** Renders one article for a link host's own page. */
  readonly host?: HostOptions
}

export interface RenderedPage {
  readonly html: string
  /** Only for a link host's page. */
  readonly parts?: PageParts | undefined
}

/** Raster formats that are safe to show inline. */
export const isImage = (mediaType: string): boolean => /^image\/(?:png|jpeg|gif|webp|avif)$/.test(mediaType)
