/** The picture or diagram on a card. A feed item holds neither, so they are loaded when the card is drawn. */
import type { ReactNode } from 'react'
import { posts } from '../../../../node-core/contract/api/social/posts.ts'
import type { Card } from '../../../../node-core/contract/social/card.ts'
import type { PostAttachment } from '../../../../node-core/contract/social/post.ts'
import { CardDiagram } from '../../../../node-core/view/card.ts'
import { useSnapshot } from '../../../queries/api.ts'
import { useImage } from '../use-image.ts'
import type { LoadFile } from './post-body.tsx'

interface PictureProps {
  /** Changes with the picture's bytes. */
  version: readonly unknown[]
  file: PostAttachment | undefined
  index: number
  load: LoadFile
}

export function CardPicture({ version, file, index, load }: PictureProps) {
  const image = useImage([...version, index], () => load(index))
  const alt = file?.alt || file?.name
  return image ? <img src={image} alt={alt} /> : <span dir="auto">{alt}</span>
}

interface Props extends Pick<PictureProps, 'version' | 'load'> {
  card: Card
  attachments: readonly PostAttachment[]
  /** The post to open for a diagram that the card lacks. */
  post?: { post: string; review?: true | undefined }
}

/** The `media` of a conversation's card. */
export function cardMedia({
  card: { pictures: [index] = [], highlight, diagram },
  attachments,
  post,
  ...rest
}: Props): ReactNode {
  if (highlight?.result?.kind === 'diagram')
    return !diagram && post ? <PostDiagram version={rest.version} post={post} unit={highlight.unit} /> : undefined
  return index === undefined ? undefined : <CardPicture {...rest} file={attachments[index]} index={index} />
}

function PostDiagram({ version, post, unit }: Required<Pick<Props, 'post' | 'version'>> & { unit: number }) {
  const { data } = useSnapshot(`card ${version.join()}`, posts['posts.open'], post)
  return <CardDiagram unit={data?.units[unit]} />
}
