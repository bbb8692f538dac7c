import { useState } from 'react'
import { type Profile, people } from '../../../../node-core/contract/api/social/people.ts'
import { VivimError } from '../../../../node-core/contract/errors.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useFollowersApply } from '../../../queries/followers-apply.ts'
import { useHasWebAddress } from '../../../queries/web-address.ts'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { ErrorSubject, InputError } from '../../errors.ts'
import { Checkbox, Field, TextArea } from '../../forms/fields.tsx'
import { FilePicker } from '../../forms/file-picker.tsx'
import { Form } from '../../forms/form.tsx'
import { useObjectUrl } from '../../hooks/use-object-url.ts'
import { More, Rare } from '../../more.tsx'
import { ErrorNotice } from '../../notice.tsx'
import css from '../social.module.css'
import { Avatar } from './person.tsx'

const AVATAR_PIXELS = 320

/** Crops a photo of any size to a small square. */
async function toAvatar(file: File): Promise<Blob> {
  const image = await createImageBitmap(file).catch(() => Promise.reject(new VivimError('unsupported-media-type')))
  const side = Math.min(image.width, image.height)
  const canvas = new OffscreenCanvas(AVATAR_PIXELS, AVATAR_PIXELS)
  canvas
    .getContext('2d')
    ?.drawImage(image, (image.width - side) / 2, (image.height - side) / 2, side, side, 0, 0, AVATAR_PIXELS, AVATAR_PIXELS)
  return canvas.convertToBlob({ type: 'image/webp', quality: 0.9 })
}

export function ProfileForm({ profile, saved }: { profile: Profile; saved?: () => void }) {
  const text = useText()
  const { upload } = useClient()
  const hasFollowers = useFollowersApply()
  const isOnWeb = useHasWebAddress()
  // The picture is read when it is chosen, so that one that cannot be read changes nothing. Null removes the stored one.
  const [picture, setPicture] = useState<Blob | null>()
  const read = useWrite((_, file: File) => toAvatar(file), { reload: false, done: setPicture })
  const preview = useObjectUrl(picture ?? undefined, 'image/webp')
  return (
    <Form
      keep
      method={people['profile.set']}
      submit={text('social.save')}
      disabled={read.isPending}
      done={saved}
      action={async (call, field, data) => {
        if (read.error) throw new InputError(text('places.error.picture.first'))
        await call(people['profile.set'], {
          handle: field('handle'),
          name: field('name'),
          bio: field('bio'),
          approveFollowers: data.has('approve'),
          discoverable: data.has('discoverable'),
          indexable: data.has('indexable'),
        })
        if (picture) await upload(people['profile.set-avatar'], {}, picture)
        else if (picture === null) await call(people['profile.remove-avatar'], {})
      }}
    >
      <Field label={text('social.profile.name')} name="name" defaultValue={profile.name} />
      <Field
        label={text('social.profile.handle')}
        name="handle"
        required
        pattern="\w([\w.\-]{0,28}\w)?"
        autoCapitalize="none"
        defaultValue={profile.username}
      />
      <TextArea label={text('social.profile.bio')} name="bio" defaultValue={profile.bio} />
      <div className={css.row}>
        {preview ? (
          <img className={css.avatar} data-size="large" src={preview} alt="" />
        ) : (
          <Avatar person={picture === null ? { ...profile, avatar: null } : profile} size="large" />
        )}
        <FilePicker label={text('social.profile.picture')} accept="image/*" choose={([file]) => void read.run(file)} />
        {Boolean(read.error || (picture === undefined ? profile.avatar : picture)) && (
          <Button kind="quiet" onClick={() => (read.error ? read.reset() : setPicture(null))}>
            {text('social.profile.picture.remove')}
          </Button>
        )}
      </div>
      <ErrorSubject value="picture">
        <ErrorNotice error={read.error} />
      </ErrorSubject>
      <More>
        <Rare shown={hasFollowers || profile.approveFollowers}>
          <Checkbox label={text('social.profile.approve')} name="approve" defaultChecked={profile.approveFollowers} />
        </Rare>
        {(['discoverable', 'indexable'] as const).map((name) => (
          <Rare key={name} shown={isOnWeb || profile[name]}>
            <Checkbox label={text(`social.profile.${name}`)} name={name} defaultChecked={profile[name]} />
          </Rare>
        ))}
      </More>
    </Form>
  )
}
