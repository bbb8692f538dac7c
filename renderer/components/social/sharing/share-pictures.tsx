import { ImagePlus, X } from 'lucide-react'
import { useRef } from 'react'
import { MAX_PICTURES, type ShareSource, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { store } from '../../../../node-core/contract/api/store.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useWrite } from '../../../queries/write.ts'
import { Button, IconButton } from '../../button.tsx'
import { ErrorSubject, InputError } from '../../errors.ts'
import { Field } from '../../forms/fields.tsx'
import { ErrorNotice } from '../../notice.tsx'
import { useImage } from '../use-image.ts'
import css from './share.module.css'

type Picture = NonNullable<ShareSource['pictures']>[number]

/** Adds pictures to a post, each with a description. */
export function Pictures({ pictures = [], change }: { pictures: Picture[] | undefined; change(pictures: Picture[]): void }) {
  const text = useText()
  const { upload } = useClient()
  const input = useRef<HTMLInputElement>(null)
  // The description of a picture can change during an upload.
  const latest = useRef({ pictures, change })
  latest.current = { pictures, change }
  const add = useWrite(
    async (_, files: File[]): Promise<Picture[]> => {
      if (pictures.length + files.length > MAX_PICTURES) throw new InputError(text('form.too-many', { limit: MAX_PICTURES }))
      return await Promise.all(files.map((file) => upload(shares['shares.add-picture'], {}, file)))
    },
    {
      about: 'picture',
      reload: false,
      answered(added) {
        const all = [...latest.current.pictures, ...added]
        latest.current.change(all.filter((one, at) => all.findIndex(({ blob }) => blob === one.blob) === at))
      },
    },
  )
  return (
    <>
      {pictures.map((picture) => (
        <div key={picture.blob} className={css.picture}>
          <Thumbnail picture={picture} />
          <Field
            label={text('social.share.alt')}
            limit={1500}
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
      <ErrorSubject value="picture">
        <ErrorNotice error={add.error} />
      </ErrorSubject>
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
            void add.run([...(currentTarget.files ?? [])])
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
