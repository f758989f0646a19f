//! Builds the page of an object. Its tabs are at `PATH?tab=ID`, and each of its forms opens alone at `PATH?form=ID`.

use crate::{
    components::{Block, Button, Card, Field, Form, Inline, Line, Page, Property, Section, Tab},
    forms::{StaffReason, form},
    page_error::PageError,
    pages::auth::request_alerts,
    request_context::RequestContext,
};
use registry::ObjectKind;

form! {
    pub struct DeleteForm {
        reason: StaffReason => hint("reason-general-hint").value(""),
    }
}

pub struct ObjectPage<'c> {
    ctx: &'c RequestContext,
    pub page: Page,
    path: String,
    tabs: Vec<(Tab, Vec<Block>)>,
    /// The page of the form that the URL asks for.
    open_form: Option<Page>,
}

impl<'c> ObjectPage<'c> {
    pub fn new(ctx: &'c RequestContext, page: Page, path: impl Into<String>) -> ObjectPage<'c> {
        ObjectPage { ctx, page, path: path.into(), tabs: Vec::new(), open_form: None }
    }

    pub fn path(&self) -> &str {
        &self.path
    }

    pub fn form_url(&self, id: &str) -> String {
        let sign = if self.path.contains('?') { '&' } else { '?' };
        format!("{}{sign}form={id}", self.path)
    }

    pub fn tab_url(&self, id: &str) -> String {
        format!("{}?tab={id}", self.path)
    }

    /// Adds a form to the More menu. `text` says what it does, and may be empty.
    pub fn form(&mut self, id: &str, title: String, text: String, form: Form) {
        let button = Button::new(self.form_url(id), title.clone());
        self.page.more.push(if form.destructive {
            button.icon("alert").destructive()
        } else {
            button.icon("edit")
        });
        self.open_if_requested(id, title, text, form);
    }

    /// Makes a form the page's primary action.
    pub fn primary_form(&mut self, id: &str, title: String, text: String, form: Form) {
        let button = Button::new(self.form_url(id), title.clone());
        self.page.buttons.push(button.primary());
        self.open_if_requested(id, title, text, form);
    }

    /// Gives a form a plain button beside the primary action.
    pub fn secondary_form(&mut self, id: &str, title: String, text: String, form: Form) {
        let button = Button::new(self.form_url(id), title.clone());
        self.page.buttons.push(button);
        self.open_if_requested(id, title, text, form);
    }

    /// Adds a form without a button. The caller links to it.
    pub fn open_if_requested(&mut self, id: &str, title: String, text: String, mut form: Form) {
        if self.ctx.query.get("form") != id && self.ctx.form.get("form") != id {
            return;
        }
        // The form names itself, so that it opens again after an error and after Back.
        form.fields.push(Field::hidden("form", id));

        let mut page = Page::new(self.page.menu_key, title);
        page.breadcrumbs.clone_from(&self.page.breadcrumbs);
        page = page.breadcrumb(self.path.as_str(), self.page.title.as_str());
        if !text.is_empty() {
            page = page.subtitle(text);
        }
        self.open_form = Some(page.form(form.back(self.ctx, &self.path)));
    }

    /// Shows staff the object's requests for approval, above each tab.
    pub fn waiting_requests(&mut self, kind: ObjectKind, name: &str) -> Result<(), PageError> {
        let alerts = request_alerts::waiting_for(self.ctx, kind, name)?;
        self.page.blocks.extend(alerts.into_iter().map(Block::Alert));
        Ok(())
    }

    /// Adds the first tab: the main content, and supporting details without frames.
    pub fn overview(&mut self, main: Vec<Block>, aside: Vec<Card>) {
        let aside = aside.into_iter().map(|card| card.plain().into()).collect();
        self.tab("overview", self.ctx.t("object-overview"), vec![Block::Columns("aside", main, aside)]);
    }

    /// Adds the form that posts to `PATH/delete`. Staff give a reason.
    pub fn delete_form(&mut self, title: String, text: String) {
        let form = Form::new(format!("{}/delete", self.path), DeleteForm::fields(self.ctx), title.clone());
        self.form("delete", title, text, form.destructive(true));
    }

    /// Adds a tab, unless it is empty. The first one is open by default.
    pub fn tab(&mut self, id: &str, text: String, blocks: Vec<Block>) {
        if !blocks.is_empty() {
            let href = if self.tabs.is_empty() { self.path.clone() } else { self.tab_url(id) };
            self.tabs.push((Tab { href, text, is_current: self.ctx.query.get("tab") == id }, blocks));
        }
    }

    pub fn finish(self) -> Page {
        if let Some(page) = self.open_form {
            return page;
        }

        let mut page = self.page;
        let current = self.tabs.iter().position(|(tab, _)| tab.is_current).unwrap_or_default();
        let mut tabs = Vec::new();
        for (at, (tab, blocks)) in self.tabs.into_iter().enumerate() {
            tabs.push(Tab { is_current: at == current, ..tab });
            if at == current {
                page.blocks.extend(blocks);
            }
        }
        if tabs.len() > 1 {
            page.tabs = (page.title.clone(), tabs);
        }
        page
    }
}

pub fn statuses_property(ctx: &RequestContext, statuses: &[&str]) -> Property {
    Property::new(ctx.t("statuses"), Inline::Codes(statuses.iter().map(|word| (*word).to_owned()).collect()))
}

/// The first domains that use a contact or a host. `all` is the URL of their list, if there may be more.
pub fn used_by_card(ctx: &RequestContext, mut domains: Vec<Line>, all: Option<String>) -> Card {
    domains.extend(all.map(|url| Line::from(Inline::link(url, ctx.t("search-show-all")))));
    if domains.is_empty() {
        domains.push(Inline::Muted(ctx.t("used-nowhere")).into());
    }
    Card::new("used", ctx.t("used-by")).section(Section::Paragraphs(domains))
}
