import { useMutation } from '@tanstack/react-query'
import { ImagePlus, X } from 'lucide-react'
import { useRef } from 'react'
import { MAX_PICTURES, type ShareSource, shares } from '../../../node-core/contract/api/social/shares.ts'
import { store } from '../../../node-core/contract/api/store.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button, IconButton } from '../button.tsx'
import { ErrorNotice, ErrorSubject } from '../notice.tsx'
import { Field } from './controls.tsx'
import css from './share.module.css'
import { useImage } from './use-image.ts'

type Picture = NonNullable<ShareSource['pictures']>[number]

/** Adds pictures to a post, each with a description. */
export function Pictures({ pictures = [], change }: { pictures: Picture[] | undefined; change(pictures: Picture[]): void }) {
  const text = useText()
  const { upload } = useClient()
  const input = useRef<HTMLInputElement>(null)
  const add = useMutation({
    mutationFn: (files: File[]): Promise<Picture[]> =>
      Promise.all(files.map((file) => upload(shares['shares.add-picture'], {}, file))),
    onSuccess: (added) =>
      change([...pictures, ...added].filter((one, at, all) => all.findIndex(({ blob }) => blob === one.blob) === at)),
  })
  return (
    <>
      {pictures.map((picture) => (
        <div key={picture.blob} className={css.picture}>
          <Thumbnail picture={picture} />
          <Field
            label={text('social.share.alt')}
            maxLength={1500}
            value={picture.alt ?? ''}
            onChange={({ target }) => change(pictures.map((one) => (one === picture ? { ...one, alt: target.value } : one)))}
          />
          <IconButton
            label={text('social.profile.picture.remove')}
            onClick={() => change(pictures.filter((one) => one !== picture))}
          >
            <X size={16} aria-hidden />
          </IconButton>
        </div>
      ))}
      <ErrorSubject value="picture">{add.error && <ErrorNotice error={add.error} />}</ErrorSubject>
      <div>
        <Button kind="quiet" disabled={pictures.length >= MAX_PICTURES || add.isPending} onClick={() => input.current?.click()}>
          <ImagePlus size={16} aria-hidden />
          {text('places.share.pictures')}
        </Button>
        <input
          ref={input}
          type="file"
          accept="image/png,image/jpeg,image/webp,image/gif"
          multiple
          hidden
          onChange={({ currentTarget }) => {
            add.mutate([...(currentTarget.files ?? [])].slice(0, MAX_PICTURES - pictures.length))
            currentTarget.value = ''
          }}
        />
      </div>
    </>
  )
}

function Thumbnail({ picture: { blob, alt = '' } }: { picture: Picture }) {
  const { download } = useClient()
  const image = useImage([blob], async () => (await download(store['blobs.get'], { blob })).blob())
  return image ? <img src={image} alt={alt} /> : <span />
}
