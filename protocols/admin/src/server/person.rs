//! People: adding, changing and removing them, and their credentials.

use super::{
    Context, Control, Handle, access,
    password::{keyless, random},
};
use crate::wire::{
    Failure, Instant, PersonAdd, PersonList, PersonPassword, PersonRemove, PersonShow, PersonUpdate,
    PersonView, Secret, Written,
};
use registry::{
    About, Backend, Refusal, Timestamp, Verb,
    person::{self, CodeSecret, Person, PersonSecrets, Role},
    registrar,
    seal::Sealed,
};
use storage::{Fault, View};

fn role(view: &View, text: &str) -> Result<Role, Failure> {
    let known = || Ok::<_, Fault>(person::roles(view)?.into_iter().map(|(name, _)| name).collect::<Vec<_>>());
    match person::role_by_name(view, text)? {
        Some(role) => Ok(role),
        None => {
            let why = format!("{text:?} is no role; there are {}", known()?.join(", "));
            Err(Failure::bad_request("role", why))
        }
    }
}

impl<B: Backend, C: Control> Context<B, C> {
    async fn seal_password(&self, name: &str, password: Option<Secret>) -> Result<Option<Sealed>, Failure> {
        match password {
            Some(password) => self.hashing().seal_of_person(name, password).await.map(Some),
            None => Ok(None),
        }
    }

    fn seal_codes(&self, name: &str, secret: Option<&Secret>) -> Result<Option<Sealed>, Failure> {
        let Some(secret) = secret else { return Ok(None) };
        let form =
            "the secret of one-time codes is base 32: 26 or more of the letters A to Z and digits 2 to 7";
        let secret =
            CodeSecret::parse(secret.expose()).ok_or_else(|| Failure::bad_request("code_secret", form))?;
        let (keys, repository) = (&self.site().keys, &self.site().repository);
        let sealed = person::seal_code_secret(keys, repository, name, random()?, &secret);
        sealed.map(Some).map_err(|_| keyless())
    }

    /// Carries out a command whose reply has no data.
    pub(super) async fn written(&self, verb: Verb) -> Result<Written, Failure> {
        let (svtrid, _) = self.write(verb).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for PersonAdd {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let code_secret = context.seal_codes(&self.name, self.code_secret.as_ref())?;
        let add = person::PersonAdd {
            role: role(&context.view().await?, &self.role)?,
            registrar: self.registrar,
            until: self.until.map(|until| until.0),
            certificate: None,
            language: self.language.unwrap_or_else(|| "en".into()),
            password: context.seal_password(&self.name, self.password).await?,
            code_secret,
            name: self.name,
        };
        context.written(Verb::PersonAdd(Box::new(add))).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for PersonUpdate {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let view = context.view().await?;
        let update = person::PersonUpdate {
            name: self.name,
            role: self.role.as_deref().map(|name| role(&view, name)).transpose()?,
            until: if self.no_end { Some(None) } else { self.until.map(|until| Some(until.0)) },
            language: self.language,
            add_certificate: self.add_certificate.as_deref().map(access::certificate).transpose()?,
            withdraw_certificate: self
                .withdraw_certificate
                .as_deref()
                .map(access::fingerprint)
                .transpose()?,
            add_unix_user: self.add_unix_user,
            remove_unix_user: self.remove_unix_user,
        };
        context.written(Verb::PersonUpdate(Box::new(update))).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for PersonPassword {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let code_secret = context.seal_codes(&self.name, self.code_secret.as_ref())?;
        let password = context.seal_password(&self.name, self.password).await?;
        let secrets = PersonSecrets { name: self.name, password, code_secret };
        context.written(Verb::PersonSecrets(Box::new(secrets))).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for PersonRemove {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        context.written(Verb::PersonRemove(person::PersonRemove { name: self.name })).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for PersonList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<PersonView>, Failure> {
        let (view, at) = (context.view().await?, context.site().backend.now());
        let employer = match self.registrar {
            Some(handle) => {
                let found = registrar::by_handle(&view, &handle)?;
                Some(found.ok_or(Refusal::NotFound { about: About::Object, object: handle })?.0)
            }
            None => None,
        };
        let people = person::of_tenant(&view, employer)?;
        Ok(people.into_iter().map(|person| to_view(&view, person, at)).collect::<Result<_, _>>()?)
    }
}

impl<B: Backend, C: Control> Handle<B, C> for PersonShow {
    async fn handle(self, context: &Context<B, C>) -> Result<PersonView, Failure> {
        let (view, at) = (context.view().await?, context.site().backend.now());
        let found = person::by_name(&view, &self.name)?;
        let person = found.ok_or(Refusal::NotFound { about: About::Object, object: self.name })?;
        Ok(to_view(&view, person, at)?)
    }
}

fn to_view(view: &View, person: Person, at: Timestamp) -> Result<PersonView, Fault> {
    let mut sessions = 0;
    for (token, _) in person::sessions(view, &person.name)? {
        sessions += usize::from(person::session(view, &token, at)?.is_some());
    }
    Ok(PersonView {
        role: person::role_name(view, person.role)?,
        permissions: person::permissions(view, person.role)?.iter().map(ToString::to_string).collect(),
        registrar: person.registrar.map(|id| registrar::handle_of(view, id)).transpose()?,
        created: Instant(person.created),
        until: person.until.map(Instant),
        removed: person.removed.map(Instant),
        certificates: person.certificates.iter().map(access::to_view).collect(),
        unix_users: person.unix_users,
        language: person.language,
        uses_panel: person.password.is_some() && person.code_secret.is_some(),
        sessions,
        name: person.name,
    })
}
